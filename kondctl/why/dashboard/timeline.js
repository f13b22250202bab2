// What the page has seen of each primitive since it was opened. Times are milliseconds by the API server's clock.
//
// A timeline is {from, spans, steps}. A span is {claim, id, label, lane, from, to}, and its `to` is null while it holds.
// A step is {at, waiting}: the length of the queue from then on.

const MOST_KEPT = 300; // ended spans, and steps, of one primitive; also gaps
const LONGEST_PAUSE = 3000; // between two answers; it is longer if kondctl is silent, or the browser lets the page sleep
const SHORTEST_AXIS = 30000;
const TICK_SECONDS = [10, 30, 60, 120, 300, 600, 1800, 3600, 7200, 21600, 86400];
const MOST_TICKS = 5;

/** The timelines, by id, of exactly these primitives. */
export function recordPrimitives(timelines, primitives, now) {
  return new Map(primitives.map(primitive => {
    const timeline = timelines.get(primitive.id) || {from: now, spans: [], steps: []};
    return [primitive.id, timeline.primitive === primitive ? timeline : advanced(timeline, primitive, now)];
  }));
}

function advanced(timeline, primitive, now) {
  const last = timeline.steps[timeline.steps.length - 1];
  const steps = last && last.waiting === primitive.waiting ? timeline.steps : [...timeline.steps, {at: now, waiting: primitive.waiting}];
  return trimmed({primitive, from: timeline.from, spans: withHolders(timeline.spans, primitive.holders, now), steps});
}

/** Ends the spans of former holders, and gives each new holder the first free lane. */
function withHolders(before, holders, now) {
  const holding = new Set(holders.map(holder => holder.claim));
  const spans = before.map(span => span.to === null && !holding.has(span.claim) ? {...span, to: now} : span);
  const open = spans.filter(span => span.to === null);
  const known = new Set(open.map(span => span.claim));
  const taken = new Set(open.map(span => span.lane));
  let lane = 0;
  for (const {claim, id, label, traits = []} of holders.filter(holder => !known.has(holder.claim))) {
    while (taken.has(lane)) lane++;
    spans.push({claim, id, label: [label, ...traits].join(" · "), lane: lane++, from: now, to: null});
  }
  return spans;
}

/** Moves the start forward until few enough spans and steps are left. What is left has no holes. */
function trimmed(timeline) {
  const ends = timeline.spans.filter(span => span.to !== null).map(span => span.to).sort((a, b) => b - a);
  const steps = timeline.steps.slice(-MOST_KEPT);
  const from = Math.max(timeline.from, steps[0].at, ends[MOST_KEPT] || 0);
  return {...timeline, from, steps, spans: timeline.spans.filter(span => span.to === null || span.to > from)};
}

/** Adds to the times {from, to} without data. `before` is the time of the previous answer, or 0. */
export function recordGap(gaps, before, {now, stale}) {
  const hasPaused = before > 0 && now - before > LONGEST_PAUSE;
  if (!stale && !hasPaused) return gaps;
  const from = stale ? stale.since : before;
  return [...gaps.filter(gap => gap.from !== from), {from, to: now}].slice(-MOST_KEPT);
}

/** `x` maps a time to 0..100. `ticks` are round times. */
export function timeAxis(from, now) {
  const length = Math.max(now - from, SHORTEST_AXIS);
  const step = 1000 * TICK_SECONDS.find(seconds => length <= 1000 * seconds * MOST_TICKS) || length / MOST_TICKS;
  const ticks = [];
  for (let time = Math.ceil(from / step) * step; time <= from + length; time += step) ticks.push(time);
  return {ticks, x: time => 100 * Math.max(0, time - from) / length};
}

/** The length of the queue as SVG paths in a box of 100 by 100, whose top is `most`. */
export function queueShape({from, steps}, now, x) {
  const most = Math.max(...steps.map(step => step.waiting));
  const y = step => 100 - 100 * step.waiting / Math.max(most, 1);
  const line = `M${x(from)} ${y(steps[0])}${steps.map(step => `H${x(step.at)}V${y(step)}`).join("")}H${x(now)}`;
  return {most, line, area: `${line}V100H${x(from)}Z`};
}
