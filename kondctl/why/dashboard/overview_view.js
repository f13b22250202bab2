// The two lists: all primitives, and all that waits.
import {holdersOf, queueOf, textsOfClaim, traitsOf} from "./claims.js";
import {h} from "./dom.js";
import {
  bar, card, causeBadge, claimNote, commandLine, conditionBadges, deadlockBadge, empty, ifNarrow, noMatch, opensWhy, paged, placeOf,
  primitiveLink, sign, table, traits, whyLink,
} from "./parts.js";
import {filtered, namesOf, primitivesOf, waitsOf} from "./picture.js";
import {hrefOfView} from "./route.js";
import {withTimes} from "./sentences.js";
import {sparkline} from "./timeline_view.js";
import {age, label, number} from "./words.js";

const PAGE_SIZE = 50;
const MOST_NAMED = 3; // in one row

const andMore = items =>
  items.length > MOST_NAMED && h("span", {class: "found muted"}, `and ${number(items.length - MOST_NAMED)} more`);

const matches = (filter, texts) => filtered([texts], filter, () => texts).length > 0;

/** The claims because of which the filter finds a primitive. It is empty if the primitive's own name matches. */
function foundClaims(primitive, claims, filter, textsOf) {
  const names = namesOf(primitive);
  return matches(filter, names) ? [] : filtered(claims, filter, claim => [...names, ...textsOf(claim)]);
}

export function overviewView(state) {
  const {picture, route} = state;
  const all = primitivesOf(picture.nodes);
  if (all.length === 0) return noPrimitives(state);
  const claimsOf = node => foundClaims(node, [...holdersOf(node), ...queueOf(node)], route.filter, textsOfClaim);
  const found = all.filter(node => matches(route.filter, namesOf(node)) || claimsOf(node).length > 0);
  if (found.length === 0) return noMatch(state);
  const [shown, pager] = paged(route, found, PAGE_SIZE);
  const stateOf = node => [deadlockBadge(node), conditionBadges(node), withTimes(state, node.cause ? node.cause.message : node.state)];
  const columns = [
    ["", "Name", node => [
      h("span", {class: "line"}, sign(node), primitiveLink(state, node)), ifNarrow(stateOf(node)), claimLines(state, node, claimsOf(node)),
    ]],
    ["use", "Use", bar],
    ["optional", "State", stateOf],
    ["figure", "Waiting", node => node.waiting > 0 ? h("strong", {}, number(node.waiting)) : h("span", {class: "muted"}, "0")],
    ["trend optional", "Queue", node => sparkline(state.timelines.get(node.id), picture.now)],
    ["action", "", node => h("a", {...opensWhy(state, node.id), "aria-label": `why ${label(node)}`}, "why")],
  ];
  return [totals(picture), card("primitives", "Primitives", table(columns, shown, node => node.id), pager)];
}

function claimLines(state, primitive, claims) {
  const wordsFor = claim => {
    if (holdersOf(primitive).includes(claim)) return "holds";
    return claim.place ? `waits at place ${placeOf(claim, primitive)}` : "waits";
  };
  const line = claim => h("div", {key: claim.claim || claim.id, class: "found"},
    h("a", opensWhy(state, claim.id), claim.label), ` ${wordsFor(claim)}`, traits(claim), claimNote(claim));
  return [claims.slice(0, MOST_NAMED).map(line), andMore(claims)];
}

function totals({nodes, now}) {
  const primitives = primitivesOf(nodes);
  const waits = waitsOf(nodes);
  const total = (name, value) => h("div", {class: "card"}, h("dt", {}, name), h("dd", {}, value));
  return h("dl", {class: "totals"},
    total("Holding", number(primitives.reduce((sum, node) => sum + node.holding, 0))),
    total("Waiting", number(waits.length)),
    total("Longest wait", waits.length > 0 && age(waits[0].since, now) || "–"),
    total("In a deadlock", number(new Set(waits.map(wait => wait.worker).filter(worker => worker.deadlocked)).size)));
}

function noPrimitives({route, picture: {namespace, nodes}}) {
  return empty(namespace ? `No primitives in namespace ${namespace}` : "No primitives in this cluster",
    waitsOf(nodes).length > 0 && h("p", {}, h("a", {href: hrefOfView(route, "waiting")}, "Show the Jobs and Pods that wait")),
    h("p", {}, "A new primitive appears here at once. To list the kinds that you can create:"), commandLine("kondctl --help"),
    namespace && [h("p", {}, "To see all namespaces:"), commandLine("kondctl dashboard -A")]);
}

export function waitingView(state) {
  const {picture, route} = state;
  const all = waitsOf(picture.nodes);
  if (all.length === 0) return empty("Nothing waits", h("p", {}, "Jobs, Pods and processes appear here while they wait for a primitive."));
  const keyOf = ({worker, primitive}) => `${worker.id} ${primitive ? primitive.id : ""}`;
  const textsOf = wait => [...[wait.worker, ...wait.awaited].flatMap(namesOf), wait.note || "", ...traitsOf(wait)];
  const holders = new Map(primitivesOf(picture.nodes)
    .map(node => [node, foundClaims(node, holdersOf(node), route.filter, claim => [claim.label])]));
  const blockersOf = ({awaited, behind}) =>
    awaited.flatMap(node => holders.get(node) || []).filter(holder => !behind || behind.includes(holder.id));
  const found = all.filter(wait => matches(route.filter, textsOf(wait)) || blockersOf(wait).length > 0);
  if (found.length === 0) return noMatch(state);
  const [shown, pager] = paged(route, found, PAGE_SIZE);
  const reasonOf = wait => [wait.awaited.map(conditionBadges), withTimes(state, wait.message)];
  const heldBy = ({id, label: name}) => h("div", {class: "found"}, "held by ", h("a", opensWhy(state, id), name));
  const columns = [
    ["", "Name", wait => [whyLink(state, wait.worker), traits(wait), claimNote(wait)]],
    ["", "Waits for", wait => [
      wait.awaited.slice(0, MOST_NAMED).map(node => (node.role === "primitive" ? primitiveLink : whyLink)(state, node)),
      andMore(wait.awaited),
      blockersOf(wait).slice(0, MOST_NAMED).map(heldBy),
      andMore(blockersOf(wait)),
      Boolean(wait.place) && ifNarrow(`place ${placeOf(wait, wait.primitive)}`),
      ifNarrow(deadlockBadge(wait.worker) || causeBadge(wait.worker), reasonOf(wait)),
    ]],
    ["figure optional", "Place", wait => placeOf(wait, wait.primitive)],
    ["figure", "Waited", wait => age(wait.since, picture.now)],
    ["reason optional", "Reason", wait => [deadlockBadge(wait.worker), reasonOf(wait)]],
  ];
  return card("waiting", "Waiting, the oldest first", table(columns, shown, keyOf), pager);
}
