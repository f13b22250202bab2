// The panel with the answer of `kondctl why`.
import {h} from "./dom.js";
import {finding, note, opensWhy} from "./parts.js";
import {nodeOf} from "./picture.js";
import {href, hrefOfView} from "./route.js";
import {withNotes} from "./sentences.js";
import {label} from "./words.js";

const HARMLESS = [
  "InUse", "InProgress", "NotFollowed", "PriorityClassIgnored", "WaitsForRollout", "Imposed", "ActiveDeadline", "LabelGatesReplica",
];

export function whyView(state) {
  const {picture, route, why, lost} = state;
  const node = nodeOf(picture.nodes, route.why);
  const hasOwnView = node.role === "primitive" && !node.private && node.id !== route.id;
  return [
    h("div", {class: "heading"},
      h("h2", {}, h("span", {class: "muted"}, "why "), label(node)),
      h("a", {class: "button", href: href(route, {why: ""}), "aria-keyshortcuts": "Escape"}, "Close")),
    Boolean(lost) && h("p", {class: "notice bad"}, "This page cannot ask kondctl.", Boolean(why) && " This is its last answer."),
    !lost && why === undefined && note("Loading…"),
    !lost && why === null && note("It no longer holds or waits, or it was deleted."),
    Boolean(why) && [
      h("ul", {class: "chain"}, chainLine(state, why.chain)),
      why.causes.map(cause => finding(state, cause, HARMLESS.includes(cause.reason) ? "none" : "bad")),
      why.hidden.map(text => h("p", {class: "notice attention"}, text)),
    ],
    hasOwnView && h("p", {}, h("a", {href: hrefOfView(route, "primitive", node.id)}, "Show its timeline and queue")),
  ];
}

function chainLine(state, {id, text, children}) {
  const leadsOn = id !== state.route.why && state.picture.nodes.has(id);
  const shown = withNotes(state, text, state.why.notes);
  return h("li", {key: id},
    leadsOn ? h("a", opensWhy(state, id), shown) : h("span", {}, shown),
    children.length > 0 && h("ul", {}, children.map(child => chainLine(state, child))));
}
