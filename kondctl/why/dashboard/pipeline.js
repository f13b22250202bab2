// Finds the pipelines among the nodes, and what blocks them.
// An edge is {from, to, met, held}: `from` waits for `to`, or has waited for it. With `held`, `to` is a holder of `from`.
import {awaitedLinks, cached, isBroken, nodeOf} from "./picture.js";
import {compareText, label} from "./words.js";

const MOST_ALIKE = 5; // boxes that hang on the same node in the same way, such as the waiters of a queue
const MOST_BOXES = 100;

const ordersWork = node => node.mode === "observed" || node.mode === "counted";
const isBlocked = node => awaitedLinks(node).length > 0 || (ordersWork(node) && node.used < node.capacity);
const otherEnd = (edge, id) => edge.from === id ? edge.to : edge.from;

function edgesFrom(nodes, node) {
  const holds = id => (nodeOf(nodes, id).holders || []).some(holder => holder.id === node.id);
  const links = node.links.filter(link => !(link.met && holds(link.to))); // the holder's edge says the same
  const holders = node.mode === "granted" ? [...new Set(node.holders.map(holder => holder.id))] : [];
  return [
    ...links.map(({to, met}) => ({from: node.id, to, met, held: false})),
    ...holders.map(to => ({from: node.id, to, met: false, held: true})),
  ].filter(edge => edge.to !== node.id);
}

/** For each id, the edges that begin or end there. */
function edgesByNode(edges) {
  const byNode = new Map();
  for (const edge of edges) {
    for (const id of [edge.from, edge.to]) {
      if (!byNode.has(id)) byNode.set(id, []);
      byNode.get(id).push(edge);
    }
  }
  return id => byNode.get(id) || [];
}

/** The starts and all that `next` leads to, the nearest first. */
function reachable(starts, next) {
  const seen = new Set(starts);
  for (const id of seen) next(id).forEach(other => seen.add(other));
  return seen;
}

/** Each is {id, title, members, edgesAt, broken, blocked}. The broken ones are first, then the blocked ones. */
export const pipelinesOf = cached(nodes => {
  const all = [...nodes.values()];
  const seeds = all.filter(ordersWork).map(node => node.id).sort();
  const edgesAt = edgesByNode(seeds.length > 0 ? all.flatMap(node => edgesFrom(nodes, node)) : []);
  const placed = new Set();
  const pipelines = [];
  for (const seed of seeds) {
    if (placed.has(seed)) continue;
    const ids = [...reachable([seed], id => edgesAt(id).map(edge => otherEnd(edge, id)))];
    ids.forEach(id => placed.add(id));
    const members = new Map(ids.sort().map(id => [id, nodeOf(nodes, id)]));
    const list = [...members.values()];
    const title = titleOf(seed, members, edgesAt);
    pipelines.push({id: seed, title, members, edgesAt, broken: list.some(isBroken), blocked: list.some(isBlocked)});
  }
  return pipelines.sort((a, b) => b.broken - a.broken || b.blocked - a.blocked || compareText(a.title, b.title));
});

/** A pipeline is named after a worker that comes last in it, or else after its first primitive. */
function titleOf(seed, members, edgesAt) {
  const isLast = id => edgesAt(id).every(edge => edge.from === id) && edgesAt(id).some(edge => members.get(edge.to).mode === "observed");
  return label(members.get([...members.keys()].find(isLast) || seed));
}

/**
 * What blocks the node `chosen`, or the whole pipeline if that is not a member: {ids, edges, ends}.
 * The `ends` wait for nothing themselves, so the others wait for them.
 */
export function blockingPath({members, edgesAt}, chosen) {
  const onward = id => edgesAt(id).filter(edge => edge.from === id && !edge.met);
  const starts = members.has(chosen) ? [chosen] : [...members.values()].filter(isBlocked).map(node => node.id);
  const ids = [...reachable(starts, id => onward(id).map(edge => edge.to))];
  const edges = new Set(ids.flatMap(onward));
  const ends = [...edges].map(edge => edge.to).filter(id => onward(id).length === 0);
  return {ids: new Set(edges.size > 0 ? ids : []), edges, ends: new Set(ends)};
}

/** As much of a pipeline as a person can read, around the node `chosen` if that is a member: {ids, edges}. */
export function drawnPart({id: seed, members, edgesAt}, chosen) {
  const start = members.has(chosen) ? chosen : seed;
  const neighbours = id => {
    const alike = new Map();
    return edgesAt(id).filter(edge => {
      if (edgesAt(otherEnd(edge, id)).length > 1) return true;
      const way = `${edge.from === id} ${edge.met} ${members.get(otherEnd(edge, id)).tone}`;
      alike.set(way, (alike.get(way) || 0) + 1);
      return alike.get(way) <= MOST_ALIKE;
    }).map(edge => otherEnd(edge, id));
  };
  const ids = [...reachable([start], neighbours)].slice(0, MOST_BOXES).sort();
  const drawn = new Set(ids);
  return {ids, edges: ids.flatMap(id => edgesAt(id).filter(edge => edge.from === id && drawn.has(edge.to)))};
}
