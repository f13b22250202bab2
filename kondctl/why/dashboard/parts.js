// The pieces that several views share.
import {traitsOf} from "./claims.js";
import {h} from "./dom.js";
import {conditionsOf, isBroken} from "./picture.js";
import {href, hrefOfView} from "./route.js";
import {withTimes} from "./sentences.js";
import {label, number, withoutReason} from "./words.js";

const MOST_SEGMENTS = 20; // of a bar; more units than these are one piece
const MOST_STOPPED = 5;
const MARKS = {OwnersDecision: {tone: "attention", words: "owner's decision"}, EndsWork: {tone: "bad", words: "ends work"}};
const CONDITIONS = {Paused: "paused", HoldersFailing: "holders fail"};
const SIGNS = {good: "✓", attention: "●", bad: "✕", none: "○"};

export const percent = value => `${value.toFixed(2)}%`;

export function toneOf(node) {
  if (isBroken(node)) return "bad";
  return node.waiting > 0 || conditionsOf(node).length > 0 ? "attention" : node.tone;
}

/** Shows a node's tone by shape too. The words beside it say the same to a screen reader. */
export const sign = node => h("span", {class: `sign ${toneOf(node)}`, "aria-hidden": "true"}, SIGNS[toneOf(node)]);

export const deadlockBadge = node => Boolean(node.deadlocked) && h("span", {class: "badge bad"}, "deadlock");

export const causeBadge = ({cause}) => Boolean(cause) && h("span", {class: "badge bad"}, cause.reason);

/** A pause by hand is no fault. */
export const toneOfCondition = ({reason}) => reason === "PausedByUser" ? "attention" : "bad";

export const conditionBadges = node =>
  conditionsOf(node).map(one => [h("span", {class: `badge ${toneOfCondition(one)}`, title: one.message}, CONDITIONS[one.type]), " "]);

export const placeOf = (claim, primitive) => claim.place ? `${claim.place} of ${number(primitive.waiting)}` : "";

/** Shown only in a narrow window, in place of the columns that are optional. */
export const ifNarrow = (...content) => h("span", {class: "narrow"}, content);

/** A node's name, with its namespace unless the whole page is about that one. */
function nameOf({picture}, node) {
  const isElsewhere = Boolean(node.namespace) && node.namespace !== picture.namespace;
  const [type, name] = node.name ? [`${node.type}/`, node.name] : [node.type, ""];
  return [type, h("wbr", {}), name, isElsewhere && h("span", {class: "namespace"}, ` ${node.namespace}`)];
}

/** The attributes of a link that opens the panel for this id. */
export const opensWhy = ({route}, id) => ({href: href(route, {why: id}), "aria-current": route.why === id && "true"});

export const whyLink = (state, node) => h("a", {...opensWhy(state, node.id), class: "name", title: label(node)}, nameOf(state, node));

export const primitiveLink = (state, node) =>
  h("a", {href: hrefOfView(state.route, "primitive", node.id), class: "name", title: label(node)}, nameOf(state, node));

export const traits = claim =>
  traitsOf(claim).length > 0 && h("span", {class: "traits"}, traitsOf(claim).map(text => [h("span", {title: text}, text), " "]));

/** The text of `--note`. It is never a link, because anybody who may create a claim can write it. */
export const claimNote = claim => Boolean(claim.note) && h("span", {class: "claim-note"}, h("bdi", {}, claim.note));

/** Use or progress. Without a known limit, any use fills the bar. */
export function bar(primitive) {
  const capacity = primitive.capacity === null ? 1 : primitive.capacity;
  const filled = capacity > 0 ? Math.min(1, primitive.used / capacity) : 0;
  const segment = share => h("span", {}, h("span", {style: {width: percent(100 * share)}}));
  const segments = capacity > 1 && capacity <= MOST_SEGMENTS
    ? Array.from({length: capacity}, (_, index) => segment(Number(index < primitive.used)))
    : segment(filled);
  return h("span", {class: `bar ${primitive.mode} ${toneOf(primitive)}`, "aria-hidden": "true"}, segments);
}

export const card = (key, heading, ...content) => h("section", {key, class: "card"}, h("h2", {}, heading), content);

export const note = (...content) => h("p", {class: "note"}, content);

export const empty = (heading, ...content) => h("section", {key: "empty", class: "card empty"}, h("h2", {}, heading), content);

export const noMatch = ({route}) =>
  empty(`Nothing matches “${route.filter}”`, h("p", {}, h("a", {href: href(route, {filter: ""})}, "Clear the filter")));

/** `columns` are [class, heading, the cell of an item]. */
export function table(columns, items, keyOf) {
  return h("table", {},
    h("thead", {}, h("tr", {}, columns.map(([name, heading]) => h("th", {class: name, scope: "col"}, heading)))),
    h("tbody", {}, items.map(item => h("tr", {key: keyOf(item)}, columns.map(([name, , cell]) => h("td", {class: name}, cell(item)))))));
}

/** The items of the route's page, and the links to the other pages. */
export function paged(route, items, size) {
  const last = Math.max(0, Math.ceil(items.length / size) - 1);
  const page = Math.min(route.page, last);
  const shown = items.slice(page * size, (page + 1) * size);
  const link = (to, text) => h("a", {class: "button", href: to >= 0 && to <= last && href(route, {page: to})}, text);
  const range = `${number(page * size + 1)} to ${number(page * size + shown.length)} of ${number(items.length)}`;
  const pager = h("nav", {class: "pager", "aria-label": "Pages"}, range, link(page - 1, "Previous"), link(page + 1, "Next"));
  return [shown, last > 0 && pager];
}

/** Its lines break between words, and not after the dash of a flag. */
export const commandLine = text =>
  h("code", {class: "command"}, text.split(" ").map((word, index) => [index > 0 && " ", h("span", {}, word)]));

/** The steps of a cause in their order, and the work that it stops. */
export function curesOf({cures = [], stops = []}) {
  const mark = effect => effect in MARKS && h("span", {class: `badge mark ${MARKS[effect].tone}`}, MARKS[effect].words);
  const stopped = stops.slice(0, MOST_STOPPED).map(label).join(", ");
  return [
    stops.length > 0 && h("p", {}, `It stops ${stopped}`, stops.length > MOST_STOPPED && ` and ${stops.length - MOST_STOPPED} more`, "."),
    cures.map(({effect, text, command}) =>
      h("div", {class: "cure"}, h("p", {}, mark(effect), text, command ? ":" : "."), command && commandLine(command))),
  ];
}

/** A cause that `why` names. */
export const finding = (state, cause, tone) => h("div", {key: cause.reason, class: `notice ${tone}`},
  h("p", {}, h("strong", {}, `${cause.reason}:`), " ", withTimes(state, withoutReason(cause.reason, cause.message))),
  curesOf(cause));
