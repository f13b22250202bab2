// How the page writes times, numbers and names.

// Control characters, and those that change the direction of the text around them.
const INVISIBLE = /[\p{Cc}\p{Bidi_Control}]/gu;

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

export const number = value => value.toLocaleString("en");

export const label = node => node.role === "other" ? node.name : `${node.type}/${node.name}`;

/** Writes invisible characters as escapes, so that a name cannot pass for another one. */
export const printable = text => text.replace(INVISIBLE, character => {
  const code = character.charCodeAt(0).toString(16);
  return code.length > 2 ? `\\u${code.padStart(4, "0")}` : `\\x${code.padStart(2, "0")}`;
});

/** Splits advice into its sentence and the command at its end, which may be "". */
export function splitAdvice(advice) {
  const found = /^(.*?:) ((?:kondctl|kubectl) .*)$/s.exec(advice);
  return found ? found.slice(1) : [advice, ""];
}

export const compareText = (a, b) => Number(a > b) - Number(a < b);
