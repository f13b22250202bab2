// What is around each view: the tabs, where the data is from, and whether it is old.
import {h} from "./dom.js";
import {primitivesOf, waitsOf} from "./picture.js";
import {pipelinesOf} from "./pipeline.js";
import {hrefOfView} from "./route.js";
import {clock, number} from "./words.js";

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

export function sourceView({picture, lost, received}) {
  if (!picture.cluster) return !lost && ["Loading…", received > 0 && ` ${number(Math.ceil(received / 1000))} kB`];
  const place = [picture.cluster, picture.namespace ? `namespace ${picture.namespace}` : "all namespaces"];
  const isOld = lost || picture.stale;
  return [
    h("span", {class: "cluster"}, place.map(text => h("span", {title: text}, text))),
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
