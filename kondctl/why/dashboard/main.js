// Owns the page's state: asks kondctl, listens to the user, and renders the views.
import {render} from "./dom.js";
import {alertsView, outageView, sourceView, tabsView} from "./frame_view.js";
import {overviewView, waitingView} from "./overview_view.js";
import {applyUpdate, NO_PICTURE, primitivesOf} from "./picture.js";
import {pipelinesView} from "./pipeline_view.js";
import {primitiveView} from "./primitive_view.js";
import {href, parseRoute} from "./route.js";
import {fetchUpdate, fetchWhy} from "./server.js";
import {recordGap, recordPrimitives} from "./timeline.js";
import {whyView} from "./why_view.js";

const POLL_PAUSE = 400;
const PATIENCE = 5000; // until the page says that kondctl does not answer
const VIEWS = {overview: overviewView, waiting: waitingView, pipelines: pipelinesView, primitive: primitiveView};

const element = id => document.getElementById(id);

// Views get this state, and change nothing.
const state = {
  route: parseRoute(""),
  picture: NO_PICTURE,
  timelines: new Map(),
  gaps: [],
  lost: "", // why kondctl does not answer: "silent" or "replaced"
  why: undefined, // the answer for route.why; null if that node is gone
};
let whyOpener = null; // gets the focus back when the panel closes

function draw() {
  const isOld = Boolean(state.lost || state.picture.stale);
  document.title = isOld ? "Old data – Konductor" : "Konductor";
  document.body.classList.toggle("old", isOld);
  render(element("tabs"), tabsView(state));
  render(element("source"), sourceView(state));
  render(element("outage"), outageView(state));
  render(element("view"), state.picture !== NO_PICTURE && [alertsView(state), VIEWS[state.route.view](state)]);
  render(element("why"), Boolean(state.route.why) && whyView(state));
  element("why").hidden = !state.route.why;
}

function accept(update) {
  const picture = applyUpdate(state.picture, update);
  if (picture.nodes !== state.picture.nodes) state.timelines = recordPrimitives(state.timelines, primitivesOf(picture.nodes), picture.now);
  state.gaps = recordGap(state.gaps, state.picture.now, picture);
  state.picture = picture;
  state.lost = "";
  draw();
}

function lose(how) {
  state.lost = how;
  draw();
}

async function refreshWhy() {
  const id = state.route.why;
  if (!id) return;
  const answer = await fetchWhy(id).catch(() => state.why); // `poll` reports the failure
  if (id !== state.route.why) return;
  state.why = answer;
  draw();
}

async function poll() {
  const overdue = setTimeout(lose, PATIENCE, "silent");
  try {
    const update = await fetchUpdate(state.picture.version).catch(() => undefined);
    if (update) {
      accept(update);
      await refreshWhy();
    } else {
      lose(update === null ? "replaced" : "silent");
    }
  } finally {
    clearTimeout(overdue);
    setTimeout(poll, POLL_PAUSE);
  }
}

function navigate() {
  const before = state.route;
  const route = state.route = parseRoute(location.hash);
  const focused = document.activeElement;
  if (route.why !== before.why) state.why = undefined;
  if (element("filter").value !== route.filter) element("filter").value = route.filter;
  draw();
  if (route.view !== before.view || route.id !== before.id || route.page !== before.page) {
    scrollTo(0, 0);
    if (!focused.closest("header")) element("view").focus({preventScroll: true});
  }
  if (route.why && route.why !== before.why) {
    if (element("view").contains(focused)) whyOpener = focused;
    element("why").focus({preventScroll: true});
    refreshWhy();
  } else if (before.why && !route.why && route.view === before.view && route.id === before.id) {
    (whyOpener && whyOpener.isConnected ? whyOpener : element("view")).focus({preventScroll: true});
  }
}

function applyFilter() {
  const view = state.route.view === "primitive" ? {view: "overview", id: ""} : {};
  history.replaceState(null, "", href(state.route, {...view, filter: element("filter").value, page: 0}));
  navigate();
}

function handleKey(event) {
  if (event.target === element("filter") || event.ctrlKey || event.metaKey) return;
  if (event.key === "/") {
    event.preventDefault();
    element("filter").focus();
  } else if (event.key === "Escape" && state.route.why) {
    location.hash = href(state.route, {why: ""});
  }
}

addEventListener("hashchange", navigate);
addEventListener("keydown", handleKey);
element("filter").addEventListener("input", applyFilter);
navigate();
poll();
