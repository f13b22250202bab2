// Folds a pipeline until it fits the page. What matters most keeps its own box, and the rest shares boxes such as "5 more".
import {rowNumbers} from "./layout.js";
import {filtered, isBroken, namesOf} from "./picture.js";
import {blockingPath, surroundingsOf} from "./pipeline.js";
import {compareText} from "./words.js";

const MOST_ROWS = 6;
const MOST_ALIKE = 3; // boxes with the same edges and the same state, such as the Pods of one owner
const ESSENTIAL = 0; // the rank of nodes that are never folded
const OUTSIDE = 99; // the rank of workers that only wait for the same limit

const byRank = (a, b) => a.rank - b.rank || a.nodes.length - b.nodes.length || compareText(a.id, b.id);

/**
 * {boxes, edges, path, chosen}, with at most `columns` boxes in a row, unless more are essential.
 * A box is {id, row, nodes, awaited}. `awaited` is the limit that its nodes wait for, if they are outside of the pipeline.
 * An edge is {from, to, met, blocking} between boxes. `chosen` is the node `why`, if the graph has it.
 */
export function folded(pipeline, {why, id: primitive, filter}, columns) {
  const {network, subject} = pipeline;
  const {ids, edges, others} = surroundingsOf(pipeline, why);
  const chosen = ids.includes(why) ? why : "";
  const path = blockingPath(pipeline, chosen);
  const rankOf = ranking(pipeline, path, [subject.id, chosen, primitive], filter);
  const rowOf = rowNumbers([subject.id, ...ids], edges);
  const own = ids.map(network.node).map(node => ({id: node.id, row: rowOf.get(node.id), nodes: [node], rank: rankOf(node)}));
  const outside = [...Map.groupBy(others, edge => edge.to)].map(([limit, waits]) => ({
    id: `waiters of ${limit}`, row: rowOf.get(limit) + 1, rank: OUTSIDE, awaited: network.node(limit),
    nodes: [...new Set(waits.map(edge => edge.from))].sort().map(network.node),
  }));
  const all = [...withFewAlike(own.sort(byRank), edges), ...outside].sort(byRank);
  const rows = [...Map.groupBy(all, box => box.row)].sort(([a], [b]) => a - b).map(([, row]) => row);
  const boxes = withFewRows(rows).flatMap((row, index) => withFewBoxes(row, columns).map(box => ({...box, row: index})));

  const boxOf = new Map(boxes.flatMap(box => (box.parts || [box]).map(part => [part.id, box.id])));
  const between = [...edges, ...outside.map(box => ({from: box.id, to: box.awaited.id, met: false}))]
    .map(edge => ({from: boxOf.get(edge.from), to: boxOf.get(edge.to), met: edge.met, blocking: path.edges.has(edge)}))
    .filter(edge => edge.from !== edge.to);
  const joined = [...Map.groupBy(between, edge => `${edge.from}\n${edge.to}`).values()]
    .map(same => ({...same[0], met: same.every(edge => edge.met), blocking: same.some(edge => edge.blocking)}));
  return {boxes, edges: joined, path, chosen};
}

/** A function that gives each node a rank. The lowest is folded last. */
function ranking(pipeline, path, essential, filter) {
  const toSubject = blockingPath(pipeline, pipeline.subject.id);
  const reasons = [
    node => essential.includes(node.id),
    node => filter.trim() !== "" && filtered([node], filter, namesOf).length > 0,
    node => path.ends.has(node.id) && isBroken(node),
    node => path.ends.has(node.id) && toSubject.ids.has(node.id),
    isBroken,
    node => path.ids.has(node.id) && toSubject.ids.has(node.id),
    node => path.ids.has(node.id),
    node => node.tone !== "good",
    () => true,
  ];
  return node => reasons.findIndex(holds => holds(node));
}

function merged(boxes, id = `rest of row ${boxes[0].row}`) {
  const parts = boxes.flatMap(box => box.parts || [box]);
  return {id, row: boxes[0].row, rank: boxes[0].rank, parts, nodes: parts.flatMap(part => part.nodes)};
}

/** Of many boxes that differ only by name, one stays. */
function withFewAlike(boxes, edges) {
  const [from, to] = ["from", "to"].map(end => Map.groupBy(edges, edge => edge[end]));
  const likeness = ({id, rank, nodes: [{state, tone}]}) => rank === ESSENTIAL ? id : JSON.stringify([
    rank, state, tone, (from.get(id) || []).map(edge => [edge.to, edge.met]), (to.get(id) || []).map(edge => edge.from),
  ]);
  return [...Map.groupBy(boxes, likeness).values()]
    .flatMap(alike => alike.length <= MOST_ALIKE ? alike : [alike[0], merged(alike.slice(1), `like ${alike[0].id}`)]);
}

/** Keeps the rows with the best boxes, and among equals the later ones. Each run of other rows becomes one box. */
function withFewRows(rows) {
  const height = kept => kept.length + Number(!kept.includes(0)) + kept.filter(at => at + 1 < rows.length && !kept.includes(at + 1)).length;
  const kept = [];
  for (const at of [...rows.keys()].sort((a, b) => rows[a][0].rank - rows[b][0].rank || b - a)) {
    if (rows[at][0].rank === ESSENTIAL || height([...kept, at]) <= MOST_ROWS) kept.push(at);
  }
  const runs = Map.groupBy(rows, (_, at) => kept.includes(at) ? `row ${at}` : `after ${kept.filter(one => one < at).length}`);
  return [...runs.values()].map(run => run.length === 1 ? run[0] : [merged(run.flat())]);
}

/** The row is in the order of its ranks. */
function withFewBoxes(row, columns) {
  const kept = Math.max(columns - 1, row.filter(box => box.rank === ESSENTIAL).length);
  return row.length <= kept + 1 ? row : [...row.slice(0, kept), merged(row.slice(kept))];
}
