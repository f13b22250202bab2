// Lays a graph out in rows, after Sugiyama: each node is below all that it waits for. Sizes are pixels.

export const BOX = {width: 224, height: 50};
const GAP = {x: 18, y: 36};
const ARROW = 7;
const CIRCLE_SHIFT = 28; // keeps an edge that leads back clear of the one that leads there
const SWEEPS = 5;

const mean = values => values.reduce((sum, value) => sum + value, 0) / values.length;

/** {width, height, boxes, lines}. `boxes` are {id, x, y} in reading order, and `lines` are {edge, path, arrow} with SVG paths. */
export function layOut(ids, edges) {
  const order = dependenciesFirst(ids, edges);
  const arcs = edges.map(edge => {
    const leadsBack = order.indexOf(edge.to) > order.indexOf(edge.from);
    return {edge, leadsBack, upper: leadsBack ? edge.from : edge.to, lower: leadsBack ? edge.to : edge.from};
  });
  const rowOf = rowNumbers(order, arcs);

  // An edge gets a narrow slot in each row that it passes, so that it runs behind no box.
  const rows = Array.from({length: Math.max(...rowOf.values()) + 1}, () => []);
  const addSlot = (row, width) => {
    const slot = {width, offset: 0, x: 0, y: row * (BOX.height + GAP.y), above: [], below: []};
    rows[row].push(slot);
    return slot;
  };
  const slotOf = new Map(order.map(id => [id, addSlot(rowOf.get(id), BOX.width)]));
  const chains = arcs.map(({upper, lower}) => {
    const chain = [slotOf.get(upper)];
    for (let row = rowOf.get(upper) + 1; row < rowOf.get(lower); row++) chain.push(addSlot(row, 0));
    chain.push(slotOf.get(lower));
    chain.slice(1).forEach((slot, index) => {
      slot.above.push(chain[index]);
      chain[index].below.push(slot);
    });
    return chain;
  });

  for (let sweep = 0; sweep < SWEEPS; sweep++) {
    if (sweep % 2 === 0) rows.forEach(row => alignRow(row, "above"));
    else [...rows].reverse().forEach(row => alignRow(row, "below"));
  }
  const slots = rows.flat();
  const left = slots.reduce((least, slot) => Math.min(least, slot.x - slot.width / 2), Infinity);
  slots.forEach(slot => { slot.x -= left; });
  return {
    width: slots.reduce((most, slot) => Math.max(most, slot.x + slot.width / 2), 0),
    height: rows.length * (BOX.height + GAP.y) - GAP.y,
    boxes: [...slotOf].map(([id, {x, y}]) => ({id, x: x - BOX.width / 2, y})).sort((a, b) => a.y - b.y || a.x - b.x),
    lines: arcs.map((arc, index) => ({edge: arc.edge, ...lineThrough(chains[index], arc.leadsBack)})),
  };
}

/** A depth-first order. Only an edge that closes a circle leads to a later node. */
function dependenciesFirst(ids, edges) {
  const seen = new Set();
  const order = [];
  const visit = id => {
    if (seen.has(id)) return;
    seen.add(id);
    edges.filter(edge => edge.from === id).forEach(edge => visit(edge.to));
    order.push(id);
  };
  ids.forEach(visit);
  return order;
}

/** By the longest path from the top. Then each node moves down to those that wait for it. */
function rowNumbers(order, arcs) {
  const rowOf = new Map();
  for (const id of order) rowOf.set(id, Math.max(0, ...arcs.filter(arc => arc.lower === id).map(arc => rowOf.get(arc.upper) + 1)));
  for (const id of [...order].reverse()) {
    const below = arcs.filter(arc => arc.upper === id).map(arc => rowOf.get(arc.lower));
    if (below.length > 0) rowOf.set(id, Math.min(...below) - 1);
  }
  return rowOf;
}

/** Moves each slot towards the mean of its neighbours on this side, as far as the other slots leave room. */
function alignRow(row, side) {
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
  const places = groups.flatMap(group => Array(group.size).fill(Math.round(place(group))));
  row.forEach((slot, index) => { slot.x = places[index] + slot.offset; });
}

/** The arrow points at the node that waits. */
function lineThrough(chain, leadsBack) {
  const points = chain.map(({x, y, width}) => ({x: leadsBack && width > 0 ? x + CIRCLE_SHIFT : x, y}));
  const [first, last] = [points[0], points[points.length - 1]];
  const curves = points.slice(1).map((point, index) => {
    const top = point.y - GAP.y + (leadsBack ? ARROW : 0);
    const bottom = point.y - (leadsBack ? 0 : ARROW);
    const middle = (top + bottom) / 2;
    return `V${top}C${points[index].x} ${middle} ${point.x} ${middle} ${point.x} ${bottom}`;
  });
  const [tip, back] = leadsBack ? [`${first.x} ${first.y + BOX.height}`, ARROW] : [`${last.x} ${last.y}`, -ARROW];
  return {path: `M${first.x} ${first.y + BOX.height}${curves.join("")}`, arrow: `M${tip}l-5 ${back}h10z`};
}
