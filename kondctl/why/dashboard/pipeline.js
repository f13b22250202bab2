// Finds the pipelines among the nodes, and what blocks them.
// An edge is {from, to, met, orders, behind}: `from` waits for `to`, or has waited for it. A primitive waits for its holders.
// If only some holders of `to` are in the way, such as those with the same key, `behind` has their ids.
// Only edges with `orders` join nodes to a pipeline. So two pipelines stay two if they share a limit.
import {holdersOf, waitingClaims} from "./claims.js";
import {rowNumbers} from "./layout.js";
import {awaitedLinks, cached, directLinks, isBroken, nodeOf} from "./picture.js";
import {compareText, label} from "./words.js";

const ordersWork = node => node.mode === "observed" || node.mode === "counted";
const isBlocked = node => Boolean(node.since) || (ordersWork(node) && node.used < node.capacity);

function edgesFrom(nodes, node) {
  const orders = link => link.kind !== "waits" || ordersWork(nodeOf(nodes, link.to));
  const behind = link => (waitingClaims(nodeOf(nodes, link.to), node.id)[0] || {}).behind;
  const holders = node.mode === "granted" ? [...new Set(holdersOf(node).map(holder => holder.id))] : [];
  return [
    ...directLinks(nodes, node).map(link => ({from: node.id, to: link.to, met: link.met, orders: orders(link), behind: behind(link)})),
    ...holders.map(to => ({from: node.id, to, met: false, orders: false})),
  ].filter(edge => edge.to !== node.id && (edge.orders || !edge.met));
}

/** The starts and all that `next` leads to, the nearest first. */
function reachable(starts, next) {
  const seen = new Set(starts);
  for (const id of seen) next(id).forEach(other => seen.add(other));
  return seen;
}

/** All nodes and edges: {node(id), from(id), to(id)}. A worker is broken if its private list is, since that is not drawn. */
function networkOf(nodes) {
  const edges = [...nodes.values()].filter(node => !node.private).flatMap(node => edgesFrom(nodes, node));
  const [from, to] = ["from", "to"].map(end => Map.groupBy(edges, edge => edge[end]));
  const hasBrokenList = node => awaitedLinks(node).map(link => nodeOf(nodes, link.to)).some(list => list.private && list.tone === "bad");
  return {
    node: id => hasBrokenList(nodeOf(nodes, id)) ? {...nodes.get(id), tone: "bad"} : nodeOf(nodes, id),
    from: id => from.get(id) || [],
    to: id => to.get(id) || [],
  };
}

/**
 * Each is {subject, members, near, network, broken, blocked}. The broken ones are first, then the blocked ones.
 * `members` are ids. `near` has their nodes, and those of the limits that they wait for.
 */
export const pipelinesOf = cached(nodes => {
  const hasList = node => node.links.some(link => nodeOf(nodes, link.to).private);
  const seeds = [...nodes.values()].filter(node => !node.private && (ordersWork(node) || hasList(node))).map(node => node.id).sort();
  if (seeds.length === 0) return [];
  const network = networkOf(nodes);
  const joined = id => [...network.from(id), ...network.to(id)].filter(edge => edge.orders).flatMap(edge => [edge.from, edge.to]);
  const placed = new Set();
  const pipelines = [];
  for (const seed of seeds) {
    if (placed.has(seed)) continue;
    const members = [...reachable([seed], joined)].sort();
    members.forEach(id => placed.add(id));
    const edges = members.flatMap(network.from);
    const near = new Map([...members, ...edges.map(edge => edge.to)].map(id => [id, network.node(id)]));
    const hasStages = members.some(id => near.get(id).mode === "observed" || hasList(near.get(id)));
    const subject = near.get(hasStages ? lastOf(members, edges.filter(edge => edge.orders)) : seed);
    const blocked = members.some(id => isBlocked(near.get(id)));
    pipelines.push({subject, members, near, network, broken: [...near.values()].some(isBroken), blocked});
  }
  return pipelines.sort((a, b) => b.broken - a.broken || b.blocked - a.blocked || compareText(label(a.subject), label(b.subject)));
});

/** The end of the longest chain. */
function lastOf(ids, edges) {
  const rows = rowNumbers(ids, edges);
  return ids.reduce((last, id) => rows.get(id) > rows.get(last) ? id : last);
}

/**
 * A pipeline with all that it still waits for: {ids, edges, others}. The `others` are edges of the workers outside of it
 * that wait for the same limits. If `chosen` is one of those, it counts as a part of the pipeline.
 */
export function surroundingsOf({members, network}, chosen) {
  const onward = id => network.from(id).filter(edge => !edge.met).map(edge => edge.to);
  const own = reachable(members, onward);
  const isLimit = id => network.node(id).mode === "granted";
  const ids = onward(chosen).some(id => own.has(id) && isLimit(id)) ? reachable([...own, chosen], onward) : own;
  return {
    ids: [...ids],
    edges: [...ids].flatMap(network.from).filter(edge => ids.has(edge.to)),
    others: [...ids].filter(isLimit).flatMap(network.to).filter(edge => !edge.met && !ids.has(edge.from)),
  };
}

/**
 * What blocks the node `chosen`, or the whole pipeline without one: {ids, edges, ends}.
 * The `ends` wait for nothing themselves, so the others wait for them.
 */
export function blockingPath({members, network}, chosen) {
  const onward = id => network.from(id).filter(edge => !edge.met);
  const starts = chosen ? [chosen] : members.filter(id => isBlocked(network.node(id)));
  const followed = new Set(); // the nodes whose edges are all on the path
  const ends = new Set();
  const edges = reachable(starts.flatMap(onward), ({to, behind}) => {
    if (followed.has(to)) return [];
    if (!behind) followed.add(to);
    const next = onward(to).filter(edge => !behind || behind.includes(edge.to));
    if (next.length === 0) ends.add(to);
    return next;
  });
  return {ids: new Set([...edges].flatMap(edge => [edge.from, edge.to])), edges, ends};
}
