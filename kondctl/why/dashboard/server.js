// The two questions that the page asks kondctl. Neither costs a request to the API server.

const TIMEOUT = 30000; // without a byte. A large answer through a slow tunnel may take much longer

/** The parsed answer, or null for the status `absent`. Throws if there is no answer. `onProgress` gets the number of bytes so far. */
async function get(path, query, absent, onProgress = () => {}) {
  const request = new AbortController();
  const startTimer = () => setTimeout(() => request.abort(), TIMEOUT);
  let timer = startTimer();
  let received = 0;
  const counter = new TransformStream({transform(chunk, output) {
    clearTimeout(timer);
    timer = startTimer();
    onProgress(received += chunk.length);
    output.enqueue(chunk);
  }});
  try {
    const response = await fetch(`${path}?${query}`, {signal: request.signal});
    if (response.status === absent) return null;
    if (!response.ok) throw new Error(`HTTP status ${response.status}`);
    return await new Response(response.body.pipeThrough(counter)).json();
  } finally {
    clearTimeout(timer);
  }
}

/** Null if the secret is wrong: another kondctl listens on the port. */
export const fetchUpdate = (version, onProgress) => get("state", `since=${version}`, 404, onProgress);

/** Null if the node is gone. */
export const fetchWhy = id => get("why", `id=${encodeURIComponent(id)}`, 410);
