// One primitive: its timeline, its holders, its queue, and the pipeline that it is in.
import {holdersOf, queueOf, textsOfClaim} from "./claims.js";
import {h} from "./dom.js";
import {
  bar, card, claimNote, deadlockBadge, empty, finding, ifNarrow, note, opensWhy, table, toneOfCondition, traits, whyLink,
} from "./parts.js";
import {conditionsOf, filtered, namesOf, nodeOf} from "./picture.js";
import {pipelinesOf} from "./pipeline.js";
import {pipelineCards} from "./pipeline_view.js";
import {href, hrefOfView} from "./route.js";
import {withTimes} from "./sentences.js";
import {timelineCard} from "./timeline_view.js";
import {age, label, number} from "./words.js";

const MOST_HOLDERS = 100;
const MOST_WAITING = 50;

export function primitiveView(state) {
  const {picture, route} = state;
  const primitive = nodeOf(picture.nodes, route.id);
  if (primitive.role !== "primitive") {
    return empty(`${label(primitive)} does not exist`, h("p", {}, h("a", {href: hrefOfView(route, "overview")}, "Show all primitives")));
  }
  const pipeline = pipelinesOf(picture.nodes).find(one => one.near.has(primitive.id));
  return [
    h("div", {key: "title", class: "title"},
      h("h1", {}, label(primitive), h("span", {class: "namespace"}, ` ${primitive.namespace}`)),
      bar(primitive),
      h("span", {}, deadlockBadge(primitive), withTimes(state, primitive.state)),
      h("a", {...opensWhy(state, primitive.id), class: "button"}, "Ask why")),
    Boolean(primitive.cause) && finding(state, primitive.cause, "bad"),
    conditionNotices(state, primitive),
    !primitive.private && timelineCard(state, primitive),
    primitive.mode === "granted" && holdersCard(state, primitive),
    queueCard(state, primitive),
    Boolean(pipeline) && pipelineCards(state, [pipeline]),
  ];
}

/** The cause may say the same as a condition. */
function conditionNotices(state, primitive) {
  const isCause = ({type, reason}) => Boolean(primitive.cause) && [type, reason].includes(primitive.cause.reason);
  return conditionsOf(primitive).filter(one => !isCause(one))
    .map(one => finding(state, {reason: one.type, message: one.message}, toneOfCondition(one)));
}

function holdersCard(state, primitive) {
  const columns = [
    ["", "Holder", holder => workerCell(state, holder)],
    ["optional muted", "Claim", holder => holder.claim],
    ["figure", "Units", holder => number(holder.units)],
    ["figure", "Held", holder => age(holder.since, state.picture.now)],
  ];
  return listCard(state, primitive, columns,
    {heading: "Holders", entries: holdersOf(primitive), total: primitive.holding, most: MOST_HOLDERS, ifEmpty: "Nobody holds it."});
}

function queueCard(state, primitive) {
  const reasonOf = entry => withTimes(state, entry.message || primitive.state);
  const columns = [
    ["place", "Place", entry => entry.place || ""],
    ["", "Name", entry => [workerCell(state, entry), ifNarrow(reasonOf(entry))]],
    ["reason optional", "Reason", reasonOf],
    ["figure optional", "Units", entry => entry.units ? number(entry.units) : ""],
    ["figure", "Waited", entry => age(entry.since, state.picture.now)],
  ];
  return listCard(state, primitive, columns,
    {heading: "Queue", entries: queueOf(primitive), total: primitive.waiting, most: MOST_WAITING, ifEmpty: "Nothing waits for it."});
}

function workerCell(state, claim) {
  const worker = nodeOf(state.picture.nodes, claim.id);
  return [h("span", {class: "line"}, whyLink(state, worker), deadlockBadge(worker)), traits(claim), claimNote(claim)];
}

/** `total` also counts the claims that the user may not read. The filter sees all entries, and the card then shows the first. */
function listCard({route}, primitive, columns, {heading, entries, total, most, ifEmpty}) {
  const found = filtered(entries, route.filter, claim => [...namesOf(primitive), ...textsOfClaim(claim)]);
  const shown = found.slice(0, most);
  const unmatched = entries.length - found.length;
  const unlisted = total - unmatched - shown.length;
  const counted = (count, one, many) => `${number(count)} ${count === 1 ? one : many}`;
  return card(heading, [heading, " ", h("span", {class: "count"}, number(total))],
    shown.length > 0 && table(columns, shown, entry => entry.claim || entry.id),
    total === 0 && shown.length === 0 && note(ifEmpty),
    unlisted > 0 && note(counted(unlisted, "more is", "more are"), " not listed.",
      found.length > most && " Use the filter to find a claim."),
    unmatched > 0 && note(counted(unmatched, "claim is", "claims are"), " outside the filter. ",
      h("a", {href: href(route, {filter: ""})}, "Clear the filter")));
}
