// The banners above each view. Each is one short sentence, which opens to its cures.
import {h} from "./dom.js";
import {curesOf, whyLink} from "./parts.js";
import {filtered, namesOf, nodeOf} from "./picture.js";
import {href} from "./route.js";
import {label, withoutReason} from "./words.js";

const MOST_ALERTS = 2; // more are behind one line
const MOST_NAMED = 3;
const MOST_OBJECTS = 8; // of one alert

/**
 * The picture's alerts with their `nodes`. A deadlock or an expired holder is about its objects. Each other alert is about a
 * program or a right, so it concerns every object. The `key` stays while the cause does, although the words may change.
 */
export function bannersOf({alerts, hidden, nodes}) {
  const banners = alerts.map(alert => {
    const objects = alert.objects.map(({id}) => nodeOf(nodes, id));
    const isExpiry = alert.reason === "HolderExpired"; // its first object is the primitive
    const isLocal = isExpiry || objects.some(node => node.deadlocked);
    const ids = objects.map(node => node.id);
    const key = isLocal ? `${alert.reason} ${(isExpiry ? ids : ids.sort())[0]}` : alert.reason;
    return {...alert, nodes: objects, isLocal, tone: "bad", key};
  });
  const gaps = {reason: "Hidden", message: "some data is missing", lines: hidden, nodes: [], tone: "attention", key: hidden.join(" ")};
  return hidden.length > 0 ? [...banners, gaps] : banners;
}

export function alertsView(state) {
  const {picture, route, closed} = state;
  const all = bannersOf(picture);
  const matching = all.filter(alert => !alert.isLocal || filtered([alert], route.filter, () => alert.nodes.flatMap(namesOf)).length > 0);
  const views = matching.filter(alert => !closed.has(alert.key)).map(alert => banner(state, alert));
  const more = views.length > MOST_ALERTS + 1 ? views.splice(MOST_ALERTS) : [];
  const closedCount = matching.length - views.length - more.length;
  const unmatched = all.length - matching.length;
  const counted = (count, words) => `${count} ${count === 1 ? "alert" : "alerts"} ${words}`;
  return h("div", {key: "alerts", class: "alerts"},
    views,
    more.length > 0 && h("details", {}, h("summary", {}, `${more.length} more alerts`), more),
    closedCount + unmatched > 0 && h("p", {class: "links"},
      closedCount > 0 && h("button", {"data-reopen": "all"}, counted(closedCount, "closed")),
      unmatched > 0 && h("a", {href: href(route, {filter: ""})}, counted(unmatched, "outside the filter"))));
}

/** "Deadlock: job/a waits…". The reason is left out if the message has its words, as "no operator leads" has. */
function headline({reason, message}) {
  const rest = withoutReason(reason, message);
  const words = rest.toLowerCase().split(/[^a-z]+/);
  const repeats = reason.split(/(?=[A-Z])/).every(word => words.includes(word.toLowerCase()));
  return repeats ? rest : [h("strong", {}, `${reason}:`), " ", rest];
}

/** The message about a deadlock names each step, also the private primitives. That is too long for a banner. */
function inShort({nodes}) {
  const names = [...new Set(nodes.filter(node => node.role === "worker").map(label))].sort();
  if (names.length === 0) return "";
  const named = names.length > MOST_NAMED ? [...names.slice(0, MOST_NAMED - 1), `${names.length - MOST_NAMED + 1} more`] : names;
  return `${new Intl.ListFormat("en-GB").format(named)} ${names.length > 1 ? "wait for each other" : "waits for itself"}`;
}

function banner(state, alert) {
  const asked = alert.nodes.filter(node => !node.private).slice(0, MOST_OBJECTS);
  const short = alert.reason === "Deadlock" && inShort(alert);
  return h("div", {key: alert.key, class: `notice banner ${alert.tone}`},
    h("details", {},
      h("summary", {}, h("span", {}, headline(short ? {...alert, message: short} : alert))),
      short && h("p", {}, withoutReason(alert.reason, alert.message)),
      curesOf(alert),
      (alert.lines || []).map(text => h("p", {}, text)),
      asked.length > 0 && h("p", {class: "links"}, "Ask why:", asked.map(node => whyLink(state, node)))),
    h("button", {"data-close": alert.key, "aria-label": "Close this alert", title: "Close this alert"}, "×"));
}
