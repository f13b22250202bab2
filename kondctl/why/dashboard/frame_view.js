// What is around each view: the tabs, where the data is from, and the warnings.
import {h} from "./dom.js";
import {finding, whyLink} from "./parts.js";
import {nodeOf, primitivesOf, waitsOf} from "./picture.js";
import {pipelinesOf} from "./pipeline.js";
import {hrefOfView} from "./route.js";
import {clock, number} from "./words.js";

const MOST_ALERTS = 3;
const MOST_OBJECTS = 8; // of one alert

export function tabsView({route, picture: {nodes}}) {
  const current = route.view === "primitive" ? "overview" : route.view;
  const tab = (view, text, items) => h("a", {href: hrefOfView(route, view), "aria-current": view === current && "page"},
    text, " ", h("span", {class: "count"}, number(items.length)));
  return [
    tab("overview", "Primitives", primitivesOf(nodes)),
    tab("waiting", "Waiting", waitsOf(nodes)),
    tab("pipelines", "Pipelines", pipelinesOf(nodes)),
  ];
}

export function sourceView({picture, lost}) {
  if (!picture.server) return !lost && "Loading…";
  const isOld = lost || picture.stale;
  return [
    h("span", {class: "server"}, picture.namespace ? `namespace ${picture.namespace}` : "all namespaces", ` · ${picture.server}`),
    h("span", {class: `badge ${isOld ? "bad" : "good"}`}, isOld ? "Old data" : "Live"),
  ];
}

/** Has no text that changes by itself, because a screen reader reads each change aloud. */
export function outageView({picture, lost}) {
  const warn = (heading, ...text) => h("p", {class: "notice bad"}, h("strong", {}, heading), " ", text);
  const dataOf = time => time > 0 && `The data is from ${clock(time)}. `;
  const lastData = dataOf(picture.stale ? picture.stale.since : picture.now);
  if (lost === "replaced") return warn("kondctl has ended.", lastData, "Another one has its port now. Open the URL that it has printed.");
  if (lost) {
    return warn("kondctl does not answer.", lastData,
      "This page keeps trying. If kondctl has ended, run ", h("code", {}, "kondctl dashboard"), " again and open its new URL.");
  }
  return Boolean(picture.stale) && warn("The API server does not answer.", lastData, "kondctl keeps trying: ", picture.stale.message);
}

export function alertsView(state) {
  const {alerts, hidden, nodes} = state.picture;
  const links = ids => ids.length > 0
    && h("p", {class: "links"}, "Ask why:", ids.slice(0, MOST_OBJECTS).map(id => whyLink(state, nodeOf(nodes, id))));
  const views = alerts.map(alert => finding(alert, "bad", links(alert.objects)));
  const more = views.slice(MOST_ALERTS);
  return h("div", {key: "alerts", class: "alerts"},
    views.slice(0, MOST_ALERTS),
    more.length > 0 && h("details", {}, h("summary", {}, `More alerts (${more.length})`), more),
    hidden.length > 0 && finding({reason: "Hidden", message: "some data is missing"}, "attention", hidden.map(text => h("p", {}, text))));
}
