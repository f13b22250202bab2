// The whole lists of a primitive's holders and waiting claims, and how the filter finds a claim in them.
// kondctl sends the head of each list with the primitive. It sends each further claim by itself, so that a handoff changes few bytes.

/** The primitive with `allHolders` and `wholeQueue`. `further` are its claims that kondctl has sent by themselves. */
export function withWholeLists(primitive, further) {
  const byNumber = new Map(further.map(entry => [entry.number, entry.claim]));
  const placeAt = index => index < primitive.places ? index + 1 : null;
  const tail = primitive.tail.map((number, index) => ({...byNumber.get(number), place: placeAt(primitive.queue.length + index)}));
  const holders = further.filter(entry => entry.holds).map(entry => entry.claim).sort((a, b) => a.since - b.since);
  return {...primitive, allHolders: [...primitive.holders, ...holders], wholeQueue: [...primitive.queue, ...tail]};
}

export const holdersOf = node => node.allHolders || node.holders || [];

export const queueOf = node => node.wholeQueue || node.queue || [];

const queuesByWorker = new WeakMap();

/** The claims of one worker in the primitive's queue. */
export function waitingClaims(primitive, workerId) {
  if (!queuesByWorker.has(primitive)) queuesByWorker.set(primitive, Map.groupBy(queueOf(primitive), claim => claim.id));
  return queuesByWorker.get(primitive).get(workerId) || [];
}

/** The key, item and priority of a holder or of a wait. */
export const traitsOf = claim => claim.traits || [];

export const textsOfClaim = claim => [claim.label, claim.note || "", ...traitsOf(claim)];
