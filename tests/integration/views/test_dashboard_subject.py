"""The dashboard keeps its subject in view, on a desktop and on a phone. With KONDUCTOR_SHOTS=DIRECTORY the tests save what they see."""
import os

import pytest
from harness.browser import browser, dashboard
from harness.credentials import Kubeconfig
from harness.gated_pods import gated_pod
from harness.jobs import LABEL, job
from harness.kinds import POOL
from harness.pipelines import PREFIX, follower, plain
from harness.scenes import MARKUP, elected, leading_programs, scene_in

pytestmark = pytest.mark.long

WINDOWS = ((1440, 900), (390, 844))
NAMES = "#view tbody td:first-child .name"
BANNERS = ".banner summary"


@pytest.fixture(scope="module")
def system(cluster):
    with leading_programs(cluster) as name, cluster.operator("pods", "--allow-unconfined", *elected(name), log_name="pods.log"):
        yield name


@pytest.fixture
def scene(system, world):
    with scene_in(world, system) as made:
        yield made


@pytest.fixture
def page(scene):
    with browser() as made, dashboard(scene.world, "-n", scene.ns, env=scene.env, kubeconfig=Kubeconfig(scene.world).write()) as served:
        made.open(served.url)
        yield made


def night_of_40_jobs(scene):
    """job/report is behind job/transform, which waits in a long queue. Five other Jobs are in two deadlocks."""
    scene.primitive("warehouse", permits=2, perKey={"permits": 1})
    scene.primitive("gpus", POOL, items=["gpu-0", "gpu-1"])
    warehouse = {LABEL: "warehouse"}
    for name, key in (("backup", "eu"), ("vacuum", "us")):
        scene.create(job(name, warehouse, {PREFIX + "key": key}))
        scene.pod(name)
    scene.create(
        plain("load"), follower("index", "job/load"), follower("report", "job/transform, job/index"),
        job("transform", warehouse, {PREFIX + "after": "job/load", PREFIX + "key": "eu", PREFIX + "priority": "10"}),
        *(job(f"export-{number:02}", warehouse, {PREFIX + "key": ("eu", "us")[number % 2]}) for number in range(17)),
        *(follower(f"shard-{number}", "job/index") for number in range(8)),
        *(job(f"train-{number}", {PREFIX + "pool": "gpus"}) for number in range(4)),
        follower("hen", "job/egg"), follower("egg", "job/hen"),
        follower("bill", "job/pay"), follower("pay", "job/ship"), follower("ship", "job/bill"))
    scene.succeed("load")
    scene.pod("index")


def look(page, width, name):
    """Nothing is wider than the window, and each box is inside of its card and clear of the others."""
    assert page.script("return document.documentElement.scrollWidth") <= width
    assert page.script("""
        const boxes = [...document.querySelectorAll(".box")].map(box => [box, box.closest(".card")].map(one => one.getBoundingClientRect()));
        const overlap = (a, b) => a !== b && a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
        return boxes.every(([box, card]) => card.left < box.left && box.right < card.right && box.width > 100
                                            && !boxes.some(([other]) => overlap(box, other)))""")
    if folder := os.environ.get("KONDUCTOR_SHOTS"):
        page.driver.save_screenshot(f"{folder}/{width}-{name}.png")


def test_the_subject_is_in_view_beside_40_jobs_and_two_deadlocks(scene, page):
    night_of_40_jobs(scene)
    report, warehouse = f"job/{scene.ns}/report", f"semaphore/{scene.ns}/warehouse"
    page.until("#tabs a", lambda found: found == ["Primitives 3", "Waiting 34", "Pipelines 3"])
    page.lists("#source .cluster", f"c namespace {scene.ns}")
    for width, height in WINDOWS:
        page.resize(width, height)
        page.go()
        page.lists(NAMES, "semaphore/warehouse", "pool/gpus", "semaphore/q")
        page.until(BANNERS, lambda found: sorted(found) == ["Deadlock: job/bill, job/pay and job/ship wait for each other",
                                                            "Deadlock: job/egg and job/hen wait for each other"])
        assert page.script("return document.querySelector('.alerts').offsetHeight") < height / 7
        look(page, width, "primitives")

        page.go(view="pipelines")
        page.lists(".pipelines h2", "Pipeline of job/bill", "Pipeline of job/egg", "Pipeline of job/report")
        page.sees(".box.subject", "job/bill")
        assert not any("gate/" in text or "waits for" in text for text in page.texts(".box"))
        look(page, width, "pipelines")

        page.go(view="pipelines", filter="report")
        page.lists(".alerts", "2 alerts outside the filter")
        for name in ("job/report", "job/transform", "job/index", "job/backup"):
            page.sees(".box", name)
        page.lists(".box:has(.flag) strong", "job/backup", "job/index")  # job/vacuum has another key
        page.shows(".box.subject", "has waited")
        assert sum(int(text.split()[0]) for text in page.texts(".fold strong")) + len(page.texts(".box:not(.fold)")) == 32
        look(page, width, "pipeline-of-report")

        page.go(view="pipelines", why=report)
        page.shows("#why", "job/report", "held by job/backup")
        page.sees(".box.subject", "job/report")
        look(page, width, "why")

        page.go(view="waiting", filter="priority 10")
        page.lists(NAMES, "job/transform")
        page.go(view="waiting")
        page.shows("tbody tr", "job/report job/", "job/transform", "job/index")
        look(page, width, "waiting")

        page.go(view="primitive", id=warehouse)
        page.shows("tbody tr", "job/backup key eu")
        page.shows("tbody tr", "job/transform key eu priority 10")
        look(page, width, "keys")
        page.go(view="primitive", id=f"pool/{scene.ns}/gpus")
        page.shows("tbody tr", "job/train-", "item gpu-1")
        look(page, width, "items")

    page.resize(*WINDOWS[0])
    page.go(view="pipelines", filter="report")
    page.click("17 more")
    page.until(".unfolded .name", lambda found: len(found) == 17)
    look(page, WINDOWS[0][0], "unfolded")
    page.click("job/export-09", ".unfolded")
    page.sees(".box[aria-current]", "job/export-09")


def test_a_banner_opens_follows_the_filter_and_stays_closed_until_it_returns(scene, page):
    def press(selector):
        page.script("return document.querySelector(arguments[0])", selector).click()

    scene.create(follower("hen", "job/egg"), follower("egg", "job/hen"), follower("snake", "job/tail"), follower("tail", "job/snake"))
    page.until(BANNERS, lambda found: len(found) == 2)
    page.go(filter="snake")
    page.until(BANNERS, lambda found: len(found) == 1 and "job/snake" in found[0])
    press(BANNERS)
    page.shows(".banner [open]", "Ask why: job/")
    page.shows(".banner .command", "kubectl")
    for width, height in WINDOWS:
        page.resize(width, height)
        look(page, width, "banner")
    press(".banner button")
    page.lists(".alerts", "1 alert closed 1 alert outside the filter")
    press(".alerts button")
    page.shows(BANNERS, "job/snake")
    press(".banner button")
    page.go()
    page.until(BANNERS, lambda found: len(found) == 1 and "job/hen" in found[0])

    after = lambda name: scene.api.patch(scene.ns, "jobs", "tail", {"metadata": {"annotations": {PREFIX + "after": name}}})
    after("job/other")
    page.until(".alerts", lambda found: "closed" not in found[0])
    after("job/snake")
    page.shows(BANNERS, "job/snake")


def test_a_long_chain_keeps_its_subject_and_its_blocker(scene, page):
    scene.create(plain("step-00"), *(follower(f"step-{number:02}", f"job/step-{number - 1:02}") for number in range(1, 30)))
    page.go(view="pipelines")
    for width, height in WINDOWS:
        page.resize(width, height)
        page.lists(".box strong", "job/step-00", "25 more", "job/step-26", "job/step-27", "job/step-28", "job/step-29")
        page.sees(".box.subject", "job/step-29")
        page.sees(".box:has(.flag)", "job/step-00")
        look(page, width, "chain")


def test_any_graph_is_folded_until_it_fits_and_loses_no_node(page):
    """The graphs are seeded, and have circles, limits, holders and finished work."""
    faults = page.script("""return Promise.all(["pipeline", "folding", "layout"].map(name => import(`./${name}.js`))).then(modules => {
      const {pipelinesOf, surroundingsOf, folded, layOut, columnsIn} = Object.assign({}, ...modules);
      const faults = [];
      for (let seed = 1; seed <= 300; seed++) {
        let state = seed;
        const below = most => (state = state * 48271 % 2147483647) % most;
        const size = 2 + below(80), anyJob = () => `job/n/j${below(size)}`, nodes = new Map();
        const add = (id, more) => nodes.set(id, {id, name: id, type: "t", namespace: "n", role: "primitive", state: "", links: [], ...more});
        for (let limit = 0; limit < 3; limit++) add(`limit/n/${limit}`, {mode: "granted", queue: [], holders: [{id: anyJob()}, {id: anyJob()}]});
        for (let at = 0; at < size; at++) {
          const needs = Array.from({length: below(3)}, () => ({to: anyJob(), kind: "needs", met: below(4) === 0}));
          add(`list/n/${at}`, {mode: "observed", private: true, links: needs});
          add(`job/n/j${at}`, {role: "worker", since: 1, links: [{to: below(3) ? `list/n/${at}` : `limit/n/${below(3)}`, kind: "waits", met: false}]});
        }
        for (const pipeline of pipelinesOf(nodes)) {
          const room = [332, 880, 1340][below(3)], why = anyJob();
          const {boxes, edges, chosen} = folded(pipeline, {why, id: "", filter: ""}, columnsIn(room));
          const {width, places, lines} = layOut(boxes, edges, room);
          const isAlone = id => boxes.some(box => box.nodes.length === 1 && box.nodes[0].id === id);
          const checks = {
            subject: isAlone(pipeline.subject.id) && (!chosen || isAlone(chosen)),
            whole: surroundingsOf(pipeline, why).ids.every(id => boxes.some(box => box.nodes.some(node => node.id === id))),
            fits: width <= room && boxes.every(box => box.row < 6) && lines.every(line => !line.path.includes("NaN")),
            apart: places.slice(1).every((one, at) => one.top > places[at].top || one.left >= places[at].left + places[at].width),
          };
          faults.push(...Object.keys(checks).filter(name => !checks[name]).map(name => `seed ${seed}: ${name}`));
        }
      }
      return faults;
    })""")
    assert faults == []


def test_gated_pods_show_what_they_wait_for(scene, page):
    def pod(name, *gates, **annotations):
        return gated_pod(name, *gates, annotations={PREFIX + key: value for key, value in annotations.items()})

    scene.q.edit(perKey={"permits": 1})
    scene.holds(scene.q, "ann", key=MARKUP)
    scene.create(plain("migrate"))
    web = pod("", PREFIX + "wait", after="job/migrate")
    template = {"metadata": {**web["metadata"], "labels": {"app": "web"}}, "spec": {**web["spec"], "restartPolicy": "Always"}}
    scene.api.create(scene.ns, "deployments", {
        "metadata": {"name": "web"}, "spec": {"replicas": 8, "selector": {"matchLabels": {"app": "web"}}, "template": template}})
    scene.api.create(scene.ns, "pods", pod("queued", "semaphore.sync.konductor.io/q", key="eu", priority="3"))
    scene.api.create(scene.ns, "pods", pod("typo", "semaphore.konductor.io/q"))
    page.until("#tabs a", lambda found: found == ["Primitives 1", "Waiting 10", "Pipelines 1"])
    for width, height in WINDOWS:
        page.resize(width, height)
        page.go(view="waiting")
        page.shows("tbody tr", "pod/queued key eu priority 3 semaphore/q")
        page.shows("tbody tr", "pod/web-", "job/migrate")
        look(page, width, "pods-waiting")
        page.go(view="pipelines")
        page.sees(".box.subject", "deployment/web")
        page.sees(".box:has(.flag)", "job/migrate")
        look(page, width, "pods-pipeline")
        page.go(view="primitive", id=f"semaphore/{scene.ns}/q", why=f"pod/{scene.ns}/queued")
        page.shows("tbody .traits", f"key {MARKUP}")
        page.shows("#why", "pod/queued", "place 1 of 1")
        assert page.texts(".columns script") == []
        look(page, width, "pods-why")
