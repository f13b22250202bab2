// Shows the sentences of kondctl and of the plugins as a browser can: with readable times, and with notes as they were typed.
import {holdersOf, queueOf, traitsOf} from "./claims.js";
import {h} from "./dom.js";
import {cached} from "./picture.js";
import {moment} from "./words.js";

const TIME = /(?<=^|\s)\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)(?=[,.:;)]?(?:\s|$))/g;

/** A key such as the start of an hour is a name, although it looks like a time. */
const timesInKeys = cached(nodes => new Set([...nodes.values()]
  .flatMap(node => [...holdersOf(node), ...queueOf(node)])
  .flatMap(traitsOf)
  .flatMap(text => text.match(TIME) || [])));

/** The text with each time of RFC 3339 as `moment` writes it. */
export const withTimes = ({picture: {nodes, now}}, text) =>
  text.replace(TIME, time => timesInKeys(nodes).has(time) || isNaN(Date.parse(time)) ? time : moment(Date.parse(time), now));

/**
 * `notes` are {quoted, text}: a note as kondctl has escaped it for a sentence, and as it was typed. The page needs no escapes, because
 * a note has a frame of its own.
 */
export function withNotes(state, text, notes) {
  const found = notes.find(note => text.includes(note.quoted));
  if (!found) return withTimes(state, text);
  const shown = ["note ", h("bdi", {class: "quoted-note"}, found.text)];
  return text.split(found.quoted).map((part, index) => [index > 0 && shown, withNotes(state, part, notes)]);
}
