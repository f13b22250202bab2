// The two questions that the page asks kondctl. Neither costs a request to the API server.

const TIMEOUT = 30000;

/** The parsed answer, or null for a 404. Throws if there is no answer. */
async function get(path, query) {
  const response = await fetch(`${path}?${query}`, {signal: AbortSignal.timeout(TIMEOUT)});
  if (response.status === 404) return null;
  if (!response.ok) throw new Error(`HTTP status ${response.status}`);
  return response.json();
}

/** Null if the secret is wrong: another kondctl listens on the port. */
export const fetchUpdate = version => get("state", `since=${version}`);

/** Null if the node is gone. */
export const fetchWhy = id => get("why", `id=${encodeURIComponent(id)}`);
