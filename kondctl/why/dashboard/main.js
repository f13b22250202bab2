// Owns the page's state: asks kondctl, listens to the user, and renders the views.
import {alertsView, bannersOf} from "./alerts_view.js";
import {render} from "./dom.js";
import {outageView, sourceView, tabsView} from "./frame_view.js";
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
  received: 0, // bytes of the first answer so far
  closed: new Set(), // the keys of the alerts that the user has closed
  width: 0, // of the view, in pixels
  why: undefined, // the answer for route.why; null if that node is gone
};
let whyOpener = null; // gets the focus back when the panel closes
let revealed = ""; // the last route.why whose box was scrolled into view

function draw() {
  const isOld = Boolean(state.lost || state.picture.stale);
  document.title = [isOld && "Old data", state.picture.cluster, "Konductor"].filter(Boolean).join(" – ");
  element("why").hidden = !state.route.why;
  state.width = element("view").clientWidth;
  document.body.classList.toggle("old", isOld);
  render(element("tabs"), tabsView(state));
  render(element("source"), sourceView(state));
  render(element("outage"), outageView(state));
  render(element("view"), state.picture !== NO_PICTURE && [alertsView(state), VIEWS[state.route.view](state)]);
  render(element("why"), Boolean(state.route.why) && whyView(state));
  revealChosenBox();
}

/** The panel takes room from the graph, so its box may have moved, or be behind the panel. */
function revealChosenBox() {
  const box = document.querySelector(".box[aria-current]");
  if (box && revealed !== state.route.why) box.scrollIntoView({block: "nearest"});
  if (box || !state.route.why) revealed = state.route.why;
}

function accept(update) {
  const picture = applyUpdate(state.picture, update);
  if (picture.nodes !== state.picture.nodes) state.timelines = recordPrimitives(state.timelines, primitivesOf(picture.nodes), picture.now);
  state.gaps = recordGap(state.gaps, state.picture.now, picture);
  state.picture = picture;
  state.closed = new Set(bannersOf(picture).map(alert => alert.key).filter(key => state.closed.has(key))); // one that returns is new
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
  let overdue = setTimeout(lose, PATIENCE, "silent");
  const onProgress = received => {
    clearTimeout(overdue);
    overdue = setTimeout(lose, PATIENCE, "silent");
    if (state.picture !== NO_PICTURE) return;
    Object.assign(state, {received, lost: ""});
    draw();
  };
  try {
    const update = await fetchUpdate(state.picture.version, onProgress).catch(() => undefined);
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
  const isNewPage = route.view !== before.view || route.id !== before.id || route.page !== before.page;
  if (isNewPage) scrollTo(0, 0);
  draw();
  if (isNewPage && !focused.closest("header")) element("view").focus({preventScroll: true});
  const list = route.fold !== before.fold && document.querySelector(".unfolded");
  if (list) list.scrollIntoView({block: "nearest"});
  if (route.why && route.why !== before.why) {
    if (element("view").contains(focused)) whyOpener = focused;
    element("why").focus({preventScroll: true});
    refreshWhy();
  } else if (before.why && !route.why && route.view === before.view && route.id === before.id) {
    (whyOpener && whyOpener.isConnected ? whyOpener : element("view")).focus({preventScroll: true});
  }
}

function applyFilter() {
  history.replaceState(null, "", href(state.route, {filter: element("filter").value, page: 0}));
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

function handleClick({target: {dataset}}) {
  if (!dataset.close && !dataset.reopen) return;
  state.closed = new Set(dataset.close ? [...state.closed, dataset.close] : []);
  draw();
  element("view").focus({preventScroll: true}); // the button is gone
}

addEventListener("click", handleClick);
addEventListener("resize", draw);
addEventListener("hashchange", navigate);
addEventListener("keydown", handleKey);
element("filter").addEventListener("input", applyFilter);
navigate();
poll();
