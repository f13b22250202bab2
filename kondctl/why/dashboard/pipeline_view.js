// Draws pipelines: lines in SVG, and over them a link for each box.
import {h} from "./dom.js";
import {folded} from "./folding.js";
import {BOX_HEIGHT, columnsIn, layOut} from "./layout.js";
import {commandLine, empty, noMatch, note, opensWhy, paged, sign, table, toneOf, whyLink} from "./parts.js";
import {cached, filtered, isBroken, namesOf} from "./picture.js";
import {pipelinesOf} from "./pipeline.js";
import {href} from "./route.js";
import {withTimes} from "./sentences.js";
import {age, label, number, shortLabel} from "./words.js";

const PAGE_SIZE = 6;
const CARD_MARGIN = 34; // pixels of a card's padding and border, on both sides together
const BOX_PADDING = 28;
const LETTER_WIDTH = 8.4; // on average, in a wide font
const MOST_LISTED = 100; // of the nodes in one box

const pixels = sizes => Object.fromEntries(Object.entries(sizes).map(([name, value]) => [name, `${value}px`]));

const drawingOf = cached((pipeline, why, id, filter, room) => {
  const {boxes, edges, path, chosen} = folded(pipeline, {why, id, filter}, columnsIn(room));
  edges.sort((a, b) => a.blocking - b.blocking); // the blocking path is painted last
  const letters = Math.max(...boxes.map(box => box.nodes.length === 1 ? label(box.nodes[0]).length : 0));
  return {path, chosen, ...layOut(boxes, edges, room, Math.ceil(letters * LETTER_WIDTH) + BOX_PADDING + 1)};
});

export function pipelinesView(state) {
  const all = pipelinesOf(state.picture.nodes);
  if (all.length === 0) {
    return empty("No pipelines", h("p", {}, "A Job that waits for other Jobs appears here as a graph. Give it this annotation:"),
      commandLine("sync.konductor.io/after: job/NAME"));
  }
  const found = filtered(all, state.route.filter, pipeline => [...pipeline.near.values()].flatMap(namesOf));
  if (found.length === 0) return noMatch(state);
  const [shown, pager] = paged(state.route, found, PAGE_SIZE);
  return [pipelineCards(state, shown), pager];
}

export function pipelineCards(state, pipelines) {
  return h("div", {key: "pipelines", class: "pipelines"},
    pipelines.map(pipeline => pipelineCard(state, pipeline)),
    h("p", {class: "note legend"},
      h("span", {class: "blocking"}, "blocking path"), h("span", {class: "unmet"}, "other waits"), h("span", {class: "met"}, "done"),
      "An arrow points at the one that waits."));
}

function pipelineCard(state, pipeline) {
  const {picture, route} = state;
  const {subject} = pipeline;
  const room = state.width - CARD_MARGIN;
  const {path, chosen, width, height, places, lines} = drawingOf(pipeline, route.why, route.id, route.filter, room);
  const classOf = edge => edge.blocking ? "blocking" : edge.met ? "met" : "unmet";
  const line = ({edge, ...shape}) => ["path", "arrow"].map(name => h("path", {class: `${name} ${classOf(edge)}`, d: shape[name]}));
  const foldOf = box => `${subject.id} ${box.id}`;
  const draw = ({box, ...place}) => boxLink(box.nodes, path, {key: box.id, style: pixels({...place, height: BOX_HEIGHT})},
    box.nodes.length === 1 ? faceOfNode(state, box.nodes[0], subject, place.width) : faceOfFold(route, box, foldOf(box)));
  const opened = places.find(({box}) => box.nodes.length > 1 && foldOf(box) === route.fold);
  return h("section", {key: subject.id, class: "card", style: pixels({flexBasis: width + CARD_MARGIN})},
    h("h2", {}, `Pipeline of ${label(subject)}`, !picture.namespace && h("span", {class: "namespace"}, ` ${subject.namespace}`),
      chosen && chosen !== subject.id && h("span", {class: "namespace"}, ` marks what blocks ${label(pipeline.network.node(chosen))}`)),
    h("div", {class: "graph", style: pixels({width, height})},
      h("svg", {width, height, "aria-hidden": "true"}, lines.map(line)),
      places.map(draw)),
    Boolean(opened) && foldedList(state, opened.box.nodes));
}

/** An owner such as a Deployment has no state of its own. */
const onlyWaits = node => Boolean(node.since) && ["waits", ""].includes(node.state);

const stateOf = (state, node) => onlyWaits(node) ? `has waited ${age(node.since, state.picture.now)}` : withTimes(state, node.state);

function faceOfNode(state, node, subject, width) {
  const isElsewhere = Boolean(node.namespace) && node.namespace !== subject.namespace;
  const words = [isElsewhere && `in ${node.namespace}`, stateOf(state, node)].filter(Boolean).join(", ");
  return {
    link: opensWhy(state, node.id),
    classes: `${node.role} ${toneOf(node)}${node.id === subject.id ? " subject" : ""}`,
    name: label(node),
    short: shortLabel(node, Math.floor((width - BOX_PADDING) / LETTER_WIDTH)),
    sign: sign(node),
    words,
  };
}

/** Such as "5 more", and below it "3 waiting, 2 complete". */
function faceOfFold(route, {nodes, awaited}, fold) {
  const wordFor = node => node.role !== "worker" ? node.type : onlyWaits(node) ? "waiting" : node.state.replace(/^(is|has) /, "");
  const counts = [...Map.groupBy(nodes, wordFor)].map(([word, {length}]) => `${length < nodes.length ? number(length) : "all"} ${word}`);
  return {
    link: {href: href(route, {fold: route.fold === fold ? "" : fold}), "aria-expanded": String(route.fold === fold)},
    classes: !awaited && nodes.some(isBroken) ? "fold bad" : "fold",
    name: `${number(nodes.length)} more`,
    sign: false,
    words: awaited ? "in the same queue" : counts.join(", "),
  };
}

function boxLink(nodes, path, place, face) {
  const isOnPath = nodes.some(node => path.ids.has(node.id));
  const isDeadlocked = nodes.some(node => node.deadlocked && (nodes.length === 1 || path.ids.has(node.id)));
  const flag = isDeadlocked ? "deadlock" : nodes.some(node => path.ends.has(node.id)) && "blocks";
  return h("a", {...face.link, ...place, class: `box ${face.classes}${isOnPath ? " blocking" : ""}`, title: `${face.name}: ${face.words}`},
    h("strong", {}, face.short || face.name),
    h("span", {class: "muted"}, face.sign, " ", face.words),
    flag && h("span", {class: "flag"}, flag),
    isOnPath && h("span", {class: "unseen"}, "on the blocking path"));
}

function foldedList(state, nodes) {
  const columns = [
    ["", "Name", node => h("span", {class: "line"}, sign(node), whyLink(state, node))],
    ["", "State", node => stateOf(state, node)],
  ];
  return h("div", {class: "unfolded"}, table(columns, nodes.slice(0, MOST_LISTED), node => node.id),
    nodes.length > MOST_LISTED && note(`${number(nodes.length - MOST_LISTED)} more are not listed.`));
}
