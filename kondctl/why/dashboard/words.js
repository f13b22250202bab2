// How the page writes times, numbers and names.

// Control characters, and those that change the direction of the text around them.
const INVISIBLE = /[\p{Cc}\p{Bidi_Control}]/gu;
const DAY = 86400000; // milliseconds

/** As kubectl writes ages: "90s", "4m12s", "14m", "3h10m". */
export function duration(milliseconds) {
  const seconds = Math.max(0, Math.floor(milliseconds / 1000));
  const [minutes, hours, days] = [60, 3600, 86400].map(size => Math.floor(seconds / size));
  const rest = (count, unit) => count > 0 ? count + unit : "";
  if (seconds < 120) return `${seconds}s`;
  if (minutes < 10) return `${minutes}m${rest(seconds % 60, "s")}`;
  if (minutes < 180) return `${minutes}m`;
  if (hours < 8) return `${hours}h${rest(minutes % 60, "m")}`;
  if (hours < 48) return `${hours}h`;
  return days < 8 ? `${days}d${rest(hours % 24, "h")}` : `${days}d`;
}

export const age = (since, now) => since ? duration(now - since) : "";

/** The time of day, in the viewer's zone. */
export const clock = time => new Date(time).toTimeString().slice(0, 8);

/** A time in the viewer's zone, and how far away it is: "Wed 04:00 (in 2d18h)". */
export function moment(time, now) {
  const distance = Math.abs(time - now);
  const day = distance < 6 * DAY ? {weekday: "short"} : {day: "numeric", month: "short", year: "numeric"};
  const relative = time > now ? `in ${duration(distance)}` : `${duration(distance)} ago`;
  return `${new Date(time).toLocaleDateString("en-GB", day)} ${clock(time).slice(0, 5)} (${relative})`;
}

export const number = value => value.toLocaleString("en");

export const label = node => [node.type, node.name].filter(Boolean).join("/");

/** Shortens the type before the name. Of a long name the end stays, since the Pods of one owner differ only there. */
export function shortLabel(node, letters) {
  const [whole, end] = [label(node), 6];
  if (whole.length <= letters) return whole;
  const ofType = letters - node.name.length - 3; // the ellipsis is as wide as two letters
  if (node.name && ofType > 0) return `${node.type.slice(0, ofType)}…/${node.name}`;
  return `${whole.slice(0, letters - end - 2)}…${whole.slice(-end)}`;
}

/** Writes invisible characters as escapes, so that a name cannot pass for another one. */
export const printable = text => text.replace(INVISIBLE, character => {
  const code = character.charCodeAt(0).toString(16);
  return code.length > 2 ? `\\u${code.padStart(4, "0")}` : `\\x${code.padStart(2, "0")}`;
});

/** The message without its first word, if that only repeats the reason. */
export const withoutReason = (reason, message) =>
  message.toLowerCase().startsWith(`${reason.toLowerCase()}: `) ? message.slice(reason.length + 2) : message;

export const compareText = (a, b) => Number(a > b) - Number(a < b);
