// Lays a graph out in rows, after Sugiyama: each node is below all that it waits for. Sizes are pixels.

export const BOX_HEIGHT = 48;
const BOX_WIDTH = {usual: 224, least: 190, leastOnPhone: 140};
const PHONE = 500;
const GAP = {x: 14, y: 32};
const ARROW = 7;
const CIRCLE_SHIFT = 28; // keeps an edge that leads back clear of the one that leads there
const SWEEPS = 5;

const mean = values => values.reduce((sum, value) => sum + value, 0) / values.length;

/** How many boxes can be read side by side in this width. */
export const columnsIn = room =>
  Math.max(2, Math.floor((room + GAP.x) / ((room < PHONE ? BOX_WIDTH.leastOnPhone : BOX_WIDTH.least) + GAP.x)));

/** A depth-first order. Only an edge that closes a circle leads to a later node. A chain may be too long for recursion. */
function dependenciesFirst(ids, edgesFrom) {
  const seen = new Set();
  const order = [];
  const stack = [{next: [...ids].reverse()}];
  while (stack.length > 0) {
    const id = stack[stack.length - 1].next.pop();
    if (id === undefined) order.push(stack.pop().id);
    else if (!seen.has(id)) stack.push({id, next: (edgesFrom.get(id) || []).map(edge => edge.to)});
    seen.add(id);
  }
  return order.slice(0, -1);
}

/** For each id its row, by the longest path from the top. Then each node moves down to those that wait for it. */
export function rowNumbers(ids, edges) {
  const order = dependenciesFirst(ids, Map.groupBy(edges, edge => edge.from));
  const position = new Map(order.map((id, index) => [id, index]));
  const arcs = edges.map(({from, to}) => position.get(to) > position.get(from) ? {upper: from, lower: to} : {upper: to, lower: from});
  const [into, outOf] = ["lower", "upper"].map(end => Map.groupBy(arcs, arc => arc[end]));
  const rowOf = new Map();
  for (const id of order) rowOf.set(id, (into.get(id) || []).reduce((row, arc) => Math.max(row, rowOf.get(arc.upper) + 1), 0));
  for (const id of order.reverse().filter(one => outOf.has(one))) {
    rowOf.set(id, outOf.get(id).reduce((row, arc) => Math.min(row, rowOf.get(arc.lower) - 1), Infinity));
  }
  return rowOf;
}

/**
 * Places boxes {id, row} in at most the width `room`: {width, height, places, lines}.
 * `places` are {box, left, top, width} in reading order, and `lines` are {edge, path, arrow} with SVG paths.
 * Boxes grow to the width `wanted` if there is room.
 */
export function layOut(boxes, edges, room, wanted = 0) {
  const rows = Array.from({length: Math.max(...boxes.map(box => box.row)) + 1}, () => []);
  const slots = new Map();
  const slotFor = (key, row, box) => {
    if (!slots.has(key)) {
      slots.set(key, {box, row, width: 0, offset: 0, x: room / 2, y: row * (BOX_HEIGHT + GAP.y), above: [], below: []});
      rows[row].push(slots.get(key));
    }
    return slots.get(key);
  };
  boxes.forEach(box => slotFor(box.id, box.row, box));

  // The edges to one box share a narrow slot in each row that they pass, so that they run behind no box.
  const lines = edges.map(edge => {
    const leadsBack = slots.get(edge.to).row > slots.get(edge.from).row;
    const [upper, lower] = (leadsBack ? [edge.from, edge.to] : [edge.to, edge.from]).map(id => slots.get(id));
    const chain = [upper];
    for (let row = upper.row + 1; row < lower.row; row++) chain.push(slotFor(`${row} ${leadsBack} ${lower.box.id}`, row));
    chain.push(lower);
    chain.slice(1).forEach((slot, index) => {
      slot.above.push(chain[index]);
      chain[index].below.push(slot);
    });
    return {edge, chain, leadsBack};
  });

  const widthIn = row => (room - (row.length - 1) * GAP.x) / row.filter(slot => slot.box).length;
  const boxWidth = Math.floor(Math.min(Math.max(BOX_WIDTH.usual, wanted), ...rows.map(widthIn)));
  const filled = rows.flat().filter(slot => slot.box);
  filled.forEach(slot => { slot.width = boxWidth; });
  for (let sweep = 0; sweep < SWEEPS; sweep++) {
    if (sweep % 2 === 0) rows.forEach(row => alignRow(row, "above", room));
    else [...rows].reverse().forEach(row => alignRow(row, "below", room));
  }
  const left = Math.min(...rows.flat().map(slot => slot.x - slot.width / 2));
  slots.forEach(slot => { slot.x -= left; });
  return {
    width: Math.max(...rows.flat().map(slot => slot.x + slot.width / 2)),
    height: rows.length * (BOX_HEIGHT + GAP.y) - GAP.y,
    places: filled.sort((a, b) => a.y - b.y || a.x - b.x).map(({box, x, y, width}) => ({box, left: x - width / 2, top: y, width})),
    lines: lines.map(({edge, chain, leadsBack}) => ({edge, ...lineThrough(chain, leadsBack)})),
  };
}

/** Moves each slot towards the mean of its neighbours on this side, as far as the other slots and the width `room` allow. */
function alignRow(row, side, room) {
  for (const slot of row) {
    if (slot[side].length > 0) slot.x = mean(slot[side].map(other => other.x));
  }
  row.sort((a, b) => a.x - b.x);
  // Slots that would overlap join a group, which lies at the mean of the places that its slots ask for.
  const groups = [];
  const place = group => group.sum / group.size;
  let used = 0;
  for (const slot of row) {
    slot.offset = used + slot.width / 2;
    used += slot.width + GAP.x;
    const group = {size: 1, sum: slot.x - slot.offset};
    while (groups.length > 0 && place(groups[groups.length - 1]) > place(group)) {
      const {size, sum} = groups.pop();
      group.size += size;
      group.sum += sum;
    }
    groups.push(group);
  }
  const inRoom = at => Math.max(0, Math.min(Math.round(at), room + GAP.x - used));
  const places = groups.flatMap(group => Array(group.size).fill(inRoom(place(group))));
  row.forEach((slot, index) => { slot.x = places[index] + slot.offset; });
}

/** The arrow points at the node that waits. */
function lineThrough(chain, leadsBack) {
  const shift = chain.length > 2 && chain[1].x > chain[0].x ? CIRCLE_SHIFT : -CIRCLE_SHIFT;
  const points = chain.map(({x, y, width}) => ({x: leadsBack && width > 0 ? x + shift : x, y}));
  const [first, last] = [points[0], points[points.length - 1]];
  const curves = points.slice(1).map((point, index) => {
    const top = point.y - GAP.y + (leadsBack ? ARROW : 0);
    const bottom = point.y - (leadsBack ? 0 : ARROW);
    const middle = (top + bottom) / 2;
    return `V${top}C${points[index].x} ${middle} ${point.x} ${middle} ${point.x} ${bottom}`;
  });
  const [tip, back] = leadsBack ? [`${first.x} ${first.y + BOX_HEIGHT}`, ARROW] : [`${last.x} ${last.y}`, -ARROW];
  return {path: `M${first.x} ${first.y + BOX_HEIGHT}${curves.join("")}`, arrow: `M${tip}l-5 ${back}h10z`};
}
