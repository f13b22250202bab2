// Draws pipelines: lines in SVG, and over them a link for each node.
import {h} from "./dom.js";
import {BOX, layOut} from "./layout.js";
import {card, commandLine, empty, noMatch, note, opensWhy, paged, sign, toneOf} from "./parts.js";
import {cached, filtered, namesOf} from "./picture.js";
import {blockingPath, drawnPart, pipelinesOf} from "./pipeline.js";
import {age, label, number} from "./words.js";

const PAGE_SIZE = 5;

const pixels = sizes => Object.fromEntries(Object.entries(sizes).map(([name, value]) => [name, `${value}px`]));

const drawingOf = cached((pipeline, why, primitive) => {
  const {ids, edges} = drawnPart(pipeline, pipeline.members.has(why) ? why : primitive);
  const path = blockingPath(pipeline, why);
  const layout = layOut(ids, edges);
  layout.lines.sort((a, b) => path.edges.has(a.edge) - path.edges.has(b.edge)); // the blocking path is painted last
  return {path, ...layout};
});

export function pipelinesView(state) {
  const all = pipelinesOf(state.picture.nodes);
  if (all.length === 0) {
    return empty("No pipelines", h("p", {}, "A Job that waits for other Jobs appears here as a graph. Give it this annotation:"),
      commandLine("sync.konductor.io/after: job/NAME"));
  }
  const found = filtered(all, state.route.filter, pipeline => [...pipeline.members.values()].flatMap(namesOf));
  if (found.length === 0) return noMatch(state);
  const [shown, pager] = paged(state.route, found, PAGE_SIZE);
  return [shown.map(pipeline => pipelineCard(state, pipeline)), pager];
}

export function pipelineCard(state, pipeline) {
  const {picture, route} = state;
  const {members} = pipeline;
  const {path, width, height, boxes, lines} = drawingOf(pipeline, route.why, route.id);
  const classOf = edge => path.edges.has(edge) ? "blocking" : edge.met ? "met" : "unmet";
  const line = ({edge, ...shape}) => ["path", "arrow"].map(name => h("path", {class: `${name} ${classOf(edge)}`, d: shape[name]}));
  const namespace = !picture.namespace && h("span", {class: "namespace"}, ` ${members.get(pipeline.id).namespace}`);
  return card(pipeline.id, [`Pipeline of ${pipeline.title}`, namespace],
    h("div", {class: "scroller"}, h("div", {class: "graph", style: pixels({width, height})},
      h("svg", {width, height, "aria-hidden": "true"}, lines.map(line)),
      boxes.map(place => box(state, members.get(place.id), place, path)))),
    h("p", {class: "note legend"},
      h("span", {class: "blocking"}, members.has(route.why) ? `blocks ${label(members.get(route.why))}` : "blocking path"),
      h("span", {class: "unmet"}, "other waits"),
      h("span", {class: "met"}, "done"),
      "An arrow points at the one that waits."),
    members.size > boxes.length && note(`${number(members.size - boxes.length)} more are not drawn.`));
}

function box(state, node, {x, y}, path) {
  const isOnPath = path.ids.has(node.id);
  const words = node.since ? `${node.state} for ${age(node.since, state.picture.now)}` : node.state;
  const flag = node.deadlocked ? "deadlock" : path.ends.has(node.id) && "blocks";
  const attributes = {
    ...opensWhy(state, node.id),
    key: node.id,
    class: `box ${node.role} ${toneOf(node)}${isOnPath ? " blocking" : ""}`,
    title: `${label(node)}: ${words}`,
    style: pixels({left: x, top: y, ...BOX}),
  };
  return h("a", attributes,
    h("strong", {}, label(node)),
    h("span", {class: "muted"}, sign(node), " ", words),
    flag && h("span", {class: "flag"}, flag),
    isOnPath && h("span", {class: "unseen"}, "on the blocking path"));
}
