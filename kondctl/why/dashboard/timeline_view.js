// Draws a primitive's holders and the length of its queue over time.
import {h} from "./dom.js";
import {card, note, percent, table} from "./parts.js";
import {queueShape, timeAxis} from "./timeline.js";
import {clock, duration, number} from "./words.js";

const LANE_HEIGHT = 26; // pixels
const MOST_LABELLED_LANES = 12; // more lanes than these share the same height
const MOST_FORMER_HOLDERS = 20;

function queueChart({line, area}) {
  return h("svg", {class: "queue", viewBox: "0 0 100 100", preserveAspectRatio: "none", "aria-hidden": "true"},
    h("path", {class: "area", d: area}), h("path", {class: "edge", d: line}));
}

export function sparkline(timeline, now) {
  const shape = queueShape(timeline, now, time => 100 * Math.max(0, time - timeline.from) / Math.max(1, now - timeline.from));
  return shape.most > 0 && queueChart(shape);
}

export function timelineCard({picture: {now}, timelines, gaps}, primitive) {
  const timeline = timelines.get(primitive.id);
  const {ticks, x} = timeAxis(timeline.from, now);
  const during = ({from, to}) => ({left: percent(x(from)), width: percent(x(to || now) - x(from))});
  const shape = queueShape(timeline, now, x);
  const plot = (name, summary, ...content) => [
    h("div", {class: "axis-name"}, name, h("span", {class: "muted"}, summary)),
    h("div", {class: "plot", "aria-hidden": "true"},
      ticks.map(time => h("span", {class: "grid", style: {left: percent(x(time))}})),
      content,
      gaps.map(gap => h("span", {class: "gap", style: during(gap)}))),
  ];
  return card("timeline", ["Timeline ", h("span", {class: "muted"}, `since ${clock(timeline.from)}`)],
    h("div", {class: "timeline"},
      primitive.mode === "granted" && plot("Holders", `now ${number(primitive.holding)}`, lanes(timeline.spans, during, now)),
      plot("Waiting", `now ${number(primitive.waiting)}, peak ${number(shape.most)}`, queueChart(shape)),
      h("div", {class: "ticks", "aria-hidden": "true"}, ticks.map(time => h("span", {style: {left: percent(x(time))}}, clock(time))))),
    gaps.some(gap => gap.to > timeline.from) && note("The page had no data in the hatched times."),
    formerHolders(timeline.spans));
}

function lanes(spans, during, now) {
  const count = Math.max(0, ...spans.map(span => span.lane)) + 1;
  const height = LANE_HEIGHT * Math.min(1, MOST_LABELLED_LANES / count);
  return h("div", {style: {height: `${count * height}px`}}, spans.map(span => h("span", {
    key: span.claim,
    class: span.to ? "span ended" : "span",
    title: `${span.label}: seen for ${duration((span.to || now) - span.from)}`,
    style: {...during(span), top: `${span.lane * height}px`, height: `${0.88 * height}px`},
  }, count <= MOST_LABELLED_LANES && span.label)));
}

/** The ended spans as text, for the keyboard and for screen readers. */
function formerHolders(spans) {
  const ended = spans.filter(span => span.to).sort((a, b) => b.to - a.to).slice(0, MOST_FORMER_HOLDERS);
  const columns = [
    ["", "Holder", span => span.label],
    ["figure", "Seen for", span => duration(span.to - span.from)],
    ["figure", "Until", span => clock(span.to)],
  ];
  return ended.length > 0 && h("details", {}, h("summary", {}, "Former holders"), table(columns, ended, span => span.claim));
}
