// The page's copy of what kondctl knows, and the lists that the views take from it.
import {waitingClaims, withWholeLists} from "./claims.js";
import {compareText, label} from "./words.js";

export const NO_PICTURE = {
  version: 0, now: 0, cluster: "", namespace: "", stale: null, alerts: [], hidden: [], nodes: new Map(), claims: new Map(),
};

/** The picture after an answer of `state`. `nodes` stays the same object if no node has changed. */
export function applyUpdate(picture, {full, nodes: changed, removed, ...rest}) {
  if (!full && changed.length + removed.length === 0) return {...rest, nodes: picture.nodes, claims: picture.claims};
  const [nodes, claims] = [picture.nodes, picture.claims].map(known => new Map(full ? [] : known));
  for (const id of removed) (claims.has(id) ? claims : nodes).delete(id);
  for (const one of changed) (one.role === "claim" ? claims : nodes).set(one.id, one);
  for (const [id, further] of Map.groupBy(claims.values(), entry => entry.of)) nodes.set(id, withWholeLists(nodes.get(id), further));
  return {...rest, nodes, claims};
}

/** For a function of an object that never changes, and of strings. Remembers the last result for each object. */
export function cached(compute) {
  const results = new WeakMap();
  return (object, ...strings) => {
    const key = JSON.stringify(strings);
    if (!results.has(object) || results.get(object).key !== key) results.set(object, {key, value: compute(object, ...strings)});
    return results.get(object).value;
  };
}

/** A link may lead to an id that is not a node, or not yet. */
export function nodeOf(nodes, id) {
  if (nodes.has(id)) return nodes.get(id);
  const [type, namespace = "", ...name] = id.split("/");
  return {id, role: "worker", type, namespace, name: name.join("/"), state: "is not known", tone: "none", links: []};
}

export const isBroken = node => Boolean(node.deadlocked || node.tone === "bad");

/** Those of Paused and HoldersFailing that are true. */
export const conditionsOf = node => node.conditions || [];

export const awaitedLinks = node => node.links.filter(link => link.kind === "waits" && !link.met);

/** A private primitive is the list of one worker, such as a Job's `after`. These links lead straight to what is on that list. */
export const directLinks = (nodes, node) => node.links.flatMap(link => {
  const list = nodeOf(nodes, link.to);
  return list.private ? list.links.map(need => ({...need, met: link.met || need.met})) : link;
});

/** The broken ones first, then those that are paused or whose holders fail, then the longest queues. */
export const primitivesOf = cached(nodes => [...nodes.values()]
  .filter(node => node.role === "primitive" && !node.private)
  .sort((a, b) => isBroken(b) - isBroken(a) || conditionsOf(b).length - conditionsOf(a).length || b.waiting - a.waiting
    || compareText(a.id, b.id)));

/**
 * A row for each primitive that a worker waits for. A Job with a wrong request waits for none.
 * `awaited` has that primitive, or what a private one lacks.
 */
function waitsOfWorker(nodes, worker) {
  const cause = worker.cause && worker.cause.message;
  if (worker.since && worker.links.every(link => link.met)) {
    return [{worker, awaited: [], since: worker.since, message: cause || worker.state}];
  }
  return [...Map.groupBy(awaitedLinks(worker), link => link.to)].flatMap(([to, links]) => links.map((_, index) => {
    const primitive = nodeOf(nodes, to);
    const entry = waitingClaims(primitive, worker.id)[index] || {};
    const awaited = primitive.private ? primitive.links.filter(need => !need.met).map(need => nodeOf(nodes, need.to)) : [primitive];
    const said = primitive.private ? primitive.cause && primitive.cause.message : entry.message;
    const since = entry.since || worker.since;
    const message = cause || said || primitive.state;
    return {worker, primitive, awaited, traits: entry.traits, note: entry.note, place: entry.place, behind: entry.behind, since, message};
  }));
}

/** The oldest first. */
export const waitsOf = cached(nodes => [...nodes.values()]
  .flatMap(node => waitsOfWorker(nodes, node))
  .sort((a, b) => (a.since || Infinity) - (b.since || Infinity) || a.place - b.place || compareText(a.worker.id, b.worker.id)));

/** The items that have each word of the filter in one of their texts. */
export function filtered(items, filter, textsOf) {
  const words = filter.toLowerCase().split(" ").filter(Boolean);
  if (words.length === 0) return items;
  return items.filter(item => {
    const text = textsOf(item).join(" ").toLowerCase();
    return words.every(word => text.includes(word));
  });
}

export const namesOf = node => [node.namespace, label(node)];
