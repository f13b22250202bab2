// What the page shows is in the fragment of its URL. So every control is a link, and Back and Reload work.

const VIEWS = ["overview", "waiting", "pipelines", "primitive"];

/** `id` is the primitive of the view "primitive", `why` the node that the panel explains, and `fold` the box "5 more" that is open. */
export function parseRoute(fragment) {
  const query = new URLSearchParams(fragment.slice(1));
  const text = name => query.get(name) || "";
  return {
    view: VIEWS.includes(text("view")) ? text("view") : VIEWS[0],
    id: text("id"),
    why: text("why"),
    fold: text("fold"),
    filter: text("filter"),
    page: Math.max(0, parseInt(text("page"), 10) || 0),
  };
}

export const href = (route, changes) => `#${new URLSearchParams(Object.entries({...route, ...changes}).filter(([, value]) => value))}`;

export const hrefOfView = (route, view, id = "") => href(route, {view, id, page: 0, why: "", fold: ""});
