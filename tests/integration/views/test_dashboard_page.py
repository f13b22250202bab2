"""The page of `kondctl dashboard` in Chromium, which `packaging/setup --browser` installs."""
import datetime
import re
import signal
import socket
import time

import pytest
from harness.browser import browser, dashboard
from harness.credentials import Kubeconfig
from harness.jobs import LABEL, job
from harness.kinds import BOOKSHELF, LEASE, permit, semaphore
from harness.pipelines import PREFIX, follower, plain
from harness.primitive import Primitive
from harness.scenes import ESCAPES, MARKUP, leading_programs, scene_in
from harness.tcp_proxy import proxy_to
from harness.world import World, create_all

pytestmark = pytest.mark.long

NAMES = "#view tbody td:first-child .name"
QUEUE = "#view tbody tr:has(.place)"


@pytest.fixture(scope="module")
def system(cluster):
    with leading_programs(cluster) as name:
        yield name


@pytest.fixture
def scene(system, world):
    with scene_in(world, system) as made:
        yield made


@pytest.fixture
def db(scene):
    """Ann and bob hold it, cyd and dan wait."""
    made = scene.primitive("db", permits=2)
    for name, phase in (("ann", "Granted"), ("bob", "Granted"), ("cyd", "Pending"), ("dan", "Pending")):
        scene.claim(made, name, phase)
    return made


@pytest.fixture
def page(world):
    with browser() as made:
        yield made


@pytest.fixture
def served(scene, page):
    with dashboard(scene.world, "-n", scene.ns, env=scene.env) as made:
        page.open(made.url)
        yield made


def test_overview_lists_primitives_and_all_that_waits(scene, db, page, served):
    scene.primitive("atlas", BOOKSHELF)
    page.lists(NAMES, "semaphore/db", "bookshelf/atlas", "semaphore/q")
    page.shows("tbody tr", "semaphore/db", "2 of 2 in use")
    assert page.script("return [...document.querySelectorAll('.bar.granted span span')].map(one => one.offsetWidth > 0)") == [True, True, False, False]

    page.press("/", "dan")
    page.lists(NAMES, "semaphore/db")
    page.click("Waiting")
    page.lists(NAMES, "holder/dan")
    page.shows("tbody tr", "semaphore/db", "2 of 2", "its turn has not come")
    page.press("/", "zz")
    page.click("Clear the filter")
    page.lists(NAMES, "holder/cyd", "holder/dan")

    loaded = page.script("return performance.getEntriesByType('resource').map(one => one.name)")
    assert loaded and all(url.startswith(served.url) for url in loaded)


def test_says_what_to_do_in_an_empty_namespace(scene, page, served):
    scene.api.delete(scene.ns, "semaphores", "q")
    page.shows("#view", f"No primitives in namespace {scene.ns}", "kondctl dashboard -A")


def test_follows_the_colour_scheme_and_fits_a_narrow_window(db, page, served):
    def brightness(scheme):
        page.driver.execute_cdp_cmd("Emulation.setEmulatedMedia", {"features": [{"name": "prefers-color-scheme", "value": scheme}]})
        return page.script("const style = getComputedStyle(document.body);"
                           "return [style.color, style.backgroundColor].map(colour => Number(colour.match(/\\d+/)))")

    (light_text, light_page), (dark_text, dark_page) = brightness("light"), brightness("dark")
    assert max(light_text, dark_page) < 64 and min(light_page, dark_text) > 192
    page.resize(380, 700)
    for link, words in (("Waiting", "holder/dan"), ("semaphore/db", "Timeline")):
        page.click(link)
        page.shows("#view", words)
        assert page.script("return document.documentElement.scrollWidth") <= 380


def test_timeline_keeps_former_holders_and_the_longest_queue(db, page, served):
    page.shows("tbody tr", "semaphore/db", "2 of 2 in use")
    page.click("Waiting")
    page.lists(NAMES, "holder/cyd", "holder/dan")
    db.release("db-ann")  # the page records it while it shows another view
    page.lists(NAMES, "holder/dan")
    page.click("semaphore/db")
    page.lists(".span.ended", "holder/ann")
    page.lists(".span:not(.ended)", "holder/bob", "holder/cyd")
    page.shows(".timeline", "Waiting now 1, peak 2")
    page.shows(QUEUE, "1 holder/dan")
    ann, bob, cyd = page.script("return [...document.querySelectorAll('.span')].map(one => one.getBoundingClientRect())")
    assert ann["top"] == cyd["top"] != bob["top"] and ann["left"] < cyd["left"], "cyd follows ann in her lane"


def test_timeline_forgets_its_oldest_part(page, served):
    timeline = page.script("""return import("./timeline.js").then(({recordPrimitives}) => {
        let timelines = new Map();
        for (let now = 1; now <= 5000; now++) {
          timelines = recordPrimitives(timelines, [{id: "p", waiting: now % 2, holders: [{claim: "steady"}, {claim: `c${now}`}]}], now);
        }
        return timelines.get("p");
    })""")
    assert (timeline["from"], len(timeline["steps"]), len(timeline["spans"])) == (4701, 300, 301)
    assert timeline["spans"][0]["claim"] == "steady"


def test_pipeline_marks_the_blocking_path_as_it_moves(scene, page, served):
    def jobs(selector, *names):
        page.until(f"{selector}.worker strong", lambda found: sorted(found) == [f"job/{name}" for name in names])

    scene.create(plain("load"), plain("fetch"), follower("report", "job/transform"),
                 job("transform", annotations={PREFIX + "after": "job/load, job/fetch"}))
    scene.holds(scene.q, "ann")
    page.click("Pipelines")
    jobs(".box.blocking", "fetch", "load", "report", "transform")
    scene.succeed("fetch")
    jobs(".box.blocking", "load", "report", "transform")
    jobs(".box:has(.flag)", "load")
    top = {name: page.link(f"job/{name}").rect["y"] for name in ("load", "transform", "report")}
    assert top["load"] < top["transform"] < top["report"]
    width = lambda selector: page.script("return parseFloat(getComputedStyle(document.querySelector(arguments[0])).strokeWidth)", selector)
    assert width(".path.blocking") > 2 * width(".path.met"), "not by colour alone"

    scene.succeed("load")
    page.lists(".box:has(.flag) strong", "holder/ann")
    page.click("job/transform")
    page.shows("#why", "job/transform has waited", "semaphore q", "held by holder/ann")
    page.lists(".box.blocking strong", "holder/ann", "semaphore/q", "job/transform")


def test_draws_a_deadlock_and_a_job_that_does_not_exist(scene, page, served):
    scene.create(follower("hen", "job/egg"), follower("egg", "job/hen"), follower("lonely", "job/absent"))
    page.shows(".alerts", "Deadlock", "job/hen", "job/egg")
    page.click("Pipelines")
    page.shows(".box", "job/absent", "does not exist", "blocks")
    page.lists(".card:first-of-type .flag", *["deadlock"] * 2)


def test_shows_a_job_that_waits_for_a_primitive_that_does_not_exist(scene, page, served):
    scene.create(job("typo", {LABEL: "absent"}))
    page.click("Waiting")
    page.shows("tbody tr", "job/typo", "semaphore/absent", "does not exist")
    page.click("semaphore/absent")
    page.shows("#view", "does not exist")
    page.shows(QUEUE, "job/typo")


def test_why_opens_on_a_click_and_stays_up_to_date(db, page, served):
    page.click("semaphore/db")
    page.click("holder/dan")
    page.shows("#why", "holder/dan has waited", "place 2 of 2", "InUse")
    page.shows("#why .cure", "owner's decision", "kubectl")
    page.shows("#why .cure", "ends work", "kondctl semaphore release db")
    db.release("db-cyd")
    page.shows("#why", "place 1 of 1")
    db.release("db-dan")
    page.shows("#why", "no longer holds or waits")
    page.click("Close")
    page.lists("#why:not([hidden])")


def test_works_by_keyboard(db, page, served):
    for link in ("Waiting", "semaphore/db", "holder/dan"):
        page.tab_to(link)
        page.press("Enter")
    page.shows("#why:focus", "holder/dan has waited")
    page.tab_to("semaphore db", "#why")
    page.press("Enter")
    page.shows("#why h2", "semaphore/db")
    page.press("Escape")
    page.lists("#why:not([hidden])")
    page.lists(f"{QUEUE} a:focus", "holder/dan")


def test_keeps_focus_selection_and_scroll_while_rows_change_places(scene, db, page, served):
    for number in range(40):
        scene.primitive(f"spare-{number:02}")
    page.shows(NAMES, "spare-39")
    page.script("arguments[0].focus(); getSelection().selectAllChildren(arguments[0]); scrollTo(0, 100)", page.link("semaphore/q"))
    for name, phase in (("eve", "Granted"), ("fay", "Pending"), ("gus", "Pending"), ("hal", "Pending")):
        scene.claim(scene.q, name, phase)
    page.until(NAMES, lambda found: found[:2] == ["semaphore/q", "semaphore/db"])
    assert page.script("return [document.activeElement.innerText, getSelection().toString(), scrollY]") == ["semaphore/q", "semaphore/q", 100]


def test_names_of_holders_stay_text(scene, page, served):
    image, long = "<img src=x onerror=alert(1)>", "w" * 250
    lock = scene.primitive("lock", LEASE)
    scene.holds(lock, "markup", holder=MARKUP)
    for claim, name in (("escapes", ESCAPES), ("image", image), ("long", long)):
        scene.waits(lock, claim, holder=name)
    page.click("lease/lock")
    page.lists(".span", f"holder/{MARKUP}")
    page.until(f"{QUEUE} .name", lambda found: found[1:] == [f"holder/{image}", f"holder/{long}"])
    for name in ("eve", image, long):
        page.click(f"holder/{name}", "#view")
        page.shows("#why", f"holder/{name}", f"held by holder/{MARKUP}")
        text = page.script("return document.querySelector('.columns').textContent")
        assert "2;title" in text and all(character.isprintable() for character in set(text) & set(ESCAPES))
        assert page.texts(".columns :is(script, img)") == []
        assert page.script("return document.documentElement.scrollWidth <= innerWidth")


def test_notes_stay_text(scene, page, served):
    scene.primitive("lock", LEASE)
    scene.kondctl("lease", "acquire", "lock", "--holder", "ann", "--note", f'"demo" {MARKUP}{ESCAPES}\n{"w" * 150}')
    waiter = scene.waits(Primitive(scene.world, scene.ns, LEASE, "lock"), "bob")
    image = "<img src=x onerror=alert(1)>"
    scene.api.patch(scene.ns, "leaserequests", waiter, {"metadata": {"annotations": {"sync.konductor.io/note": image}}})
    page.click("lease/lock")
    page.until("#view .claim-note", lambda found: len(found) == 2 and found[0].startswith(f'"demo" {MARKUP}eve') and found[1] == image)
    page.click("holder/bob", "#view")
    page.shows("#why", "held by holder/ann", MARKUP, image)
    text = page.script("return document.querySelector('.columns').textContent")
    assert all(character.isprintable() for character in set(text) & set(ESCAPES))
    assert page.texts(".columns :is(script, img)") == []
    assert page.script("return document.documentElement.scrollWidth <= innerWidth")


def test_a_note_is_shown_as_it_was_typed(scene, page, served):
    note = 'می\u200cخواهم "demo" C:\\tmp 👩\u200d💻'
    scene.primitive("lock", LEASE)
    scene.kondctl("lease", "acquire", "lock", "--holder", "ann", "--note", f"{note}\u202e")
    scene.waits(Primitive(scene.world, scene.ns, LEASE, "lock"), "bob")
    page.click("lease/lock")
    page.click("holder/bob", "#view")
    for selector in ("#view .claim-note", "#why .quoted-note"):
        page.until(selector, lambda found: set(found) == {f"{note}\\u202e"})


def test_filter_finds_each_claim_of_a_long_queue(scene, page, served):
    scene.q.edit(perKey={"permits": 1})
    for number in range(62):
        scene.create(job(f"sync-{number:02}", {LABEL: "q"}, {PREFIX + "key": f"tenant-{number:02}"}))
    page.shows("#tabs", "Waiting 61")
    page.press("/", "tenant-57")
    page.shows("tbody tr", "semaphore/q", "job/sync-57 waits at place 57 of 61")
    page.click("Waiting")
    page.until("tbody tr", lambda found: len(found) == 1 and "job/sync-57 key tenant-57 semaphore/q 57 of 61" in found[0])
    page.click("semaphore/q")
    page.until(QUEUE, lambda found: len(found) == 1 and found[0].startswith("57 job/sync-57"))
    scene.api.delete(scene.ns, "jobs", "sync-03")
    page.shows(QUEUE, "56 job/sync-57")
    page.click("Clear the filter")
    page.shows("#view", "10 more are not listed")
    page.press("/", "sync-61")
    page.until(QUEUE, lambda found: len(found) == 1 and found[0].startswith("60 job/sync-61"))
    page.go(view="waiting", filter="sync-00")
    page.shows("tbody tr", "job/sync-01", "held by job/sync-00")


def test_filter_finds_each_of_many_holders(scene, page, served):
    scene.q.edit(permits=110)
    create_all(scene.world, scene.ns, "permits", [permit(f"c{at}", "q", holder=f"h{at:03}") for at in range(110)])
    page.click("semaphore/q")
    page.shows("#view", "Holders 110", "10 more are not listed")
    listed = page.texts(NAMES)
    unlisted = next(name for at in range(110) if (name := f"holder/h{at:03}") not in listed)
    page.go(filter=unlisted)
    page.shows("tbody tr", "semaphore/q", f"{unlisted} holds")


def test_narrow_window_keeps_place_reason_and_whole_names(scene, db, page, served):
    long, hour = f"{'nightly-export-' * 12}eu-west-7", "2027-01-01T00:00:00Z"
    scene.waits(db, "long", holder=long)
    until = datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=2, hours=18, minutes=30)
    scene.kondctl("window", "create", "nights")
    scene.kondctl("window", "close", "nights", "--until", until.isoformat(timespec="seconds"))
    scene.create(job("cleanup", {PREFIX + "window": "nights"}))
    scene.q.edit(perKey={"permits": 1})
    scene.holds(scene.q, "eve", key=hour)
    scene.waits(scene.q, "fay", key=hour)
    is_cut = "return [...document.querySelectorAll('.name')].some(one => one.scrollWidth > one.clientWidth || one.scrollHeight > one.clientHeight + 1)"
    for width, place in ((1280, "2 of 3"), (380, "place 2 of 3")):
        page.resize(width, 800)
        page.go()
        page.shows("tbody tr", "window/nights", "closed", "(in 2d18h)")
        page.go(view="waiting", why=f"job/{scene.ns}/cleanup")
        page.shows("tbody tr", "holder/dan", place, "its turn has not come")
        page.shows("tbody tr", "job/cleanup", "(in 2d18h)")
        page.shows("#why", "(in 2d18h)")
        page.shows(NAMES, long)
        assert not page.script(is_cut) and page.script("return document.documentElement.scrollWidth") <= width
        assert not re.search(r"\dT\d\d:", page.texts("#why .chain")[0])
    page.go(why=f"holder/{scene.ns}/fay")
    page.shows("#why .chain", f"key {hour}")


def test_long_names_in_a_pipeline_use_the_free_room(scene, page, served):
    first, second = (f"export-of-the-warehouse-{region}-to-the-archive-bucket" for region in ("europe", "america"))
    scene.create(plain(first), follower(second, f"job/{first}"))
    page.click("Pipelines")
    page.lists(".box strong", f"job/{first}", f"job/{second}")


def test_shows_a_pause_and_failing_holders(scene, page, served):
    scene.q.edit(pauseAfterFailures=1)
    scene.world.kondctl("semaphore", "run", "q", "-n", scene.ns, "--holder", "ann", "--", "false", check=False)
    scene.waits(scene.q, "bob")
    page.shows("tbody tr", "semaphore/q", "paused holders fail")
    page.click("Waiting")
    page.shows("tbody tr", "holder/bob", "paused", "ago)")
    page.click("semaphore/q")
    page.shows("#view .notice", "kondctl semaphore resume q")
    page.shows("#view .notice", "a holder has failed", "ann")
    scene.kondctl("semaphore", "resume", "q")
    page.lists("#view > .notice")


def test_says_that_the_api_server_is_away_and_recovers(scene, db, page):
    with (proxy_to(scene.api.host.port) as proxy,
          dashboard(scene.world, "-n", scene.ns, env=scene.env, kubeconfig=Kubeconfig(scene.world).to(proxy.url)) as through_proxy):
        page.open(through_proxy.url)
        page.click("semaphore/db")
        proxy.refuses = True
        proxy.cut()
        page.shows("#outage", "The API server does not answer", "The data is from")
        page.shows("#source", "Old data")
        db.release("db-ann")
        page.lists(".span:not(.ended)", "holder/ann", "holder/bob")
        proxy.refuses = False
        page.lists("#outage", "")
        page.lists(".span:not(.ended)", "holder/bob", "holder/cyd")
        page.shows("#view", "no data in the hatched times")


def test_says_that_kondctl_is_silent_or_has_ended(scene, page, served):
    served.process.send_signal(signal.SIGSTOP)
    page.shows("#outage", "kondctl does not answer")
    served.process.send_signal(signal.SIGCONT)
    page.lists("#outage", "")
    served.process.terminate()
    served.process.wait(30)
    page.shows("#outage", "kondctl does not answer", "kondctl dashboard")
    page.lists(NAMES, "semaphore/q")
    page.click("why semaphore/q")
    page.lists("#why p:is(.note, .notice)", "This page cannot ask kondctl.")
    page.click("Close")
    with dashboard(scene.world, "-n", scene.ns, "--port", str(served.address.port)):
        page.shows("#outage", "kondctl has ended")
        page.click("why semaphore/q")
        page.lists("#why p:is(.note, .notice)", "This page cannot ask kondctl.")


def test_a_large_answer_outlasts_a_slow_tunnel_but_not_a_reader_that_has_stopped(scene, page):
    """The tunnel takes longer than the 30 s that kondctl and the page allow without progress."""
    create_all(scene.world, scene.ns, "permits", [permit(f"c{at}", f"s{at:x<62}", holder=f"h{at:x<250}") for at in range(1400)])
    with dashboard(scene.world, "-n", scene.ns, env=scene.env) as served, proxy_to(served.address.port) as tunnel, socket.socket() as stopped:
        size = len(served.request("state").body)
        assert size > 2_500_000, "the answer must be much larger than the buffers of the sockets"
        stopped.connect(("127.0.0.1", served.address.port))
        stopped.sendall(f"GET {served.address.path}state HTTP/1.1\r\nHost: localhost\r\n\r\n".encode())
        tunnel.delay = 35 * 65536 / size
        page.driver.get(tunnel.url.replace("https", "http") + served.address.path)
        page.shows("#source", "Loading", "kB")
        page.until("#tabs, #outage", lambda found: "Primitives 1,401" in found[0] or found[1], patience=300)
        assert page.texts("#outage") == [""]
        assert 0 < len(stopped.makefile("rb").read()) < size / 2


@pytest.fixture
def crowded(world):
    """2,000 primitives with 10,000 claims. They have a cluster of their own, because deleting them would slow later tests."""
    own = World(world.dir / "crowded")
    try:
        with own.up().operator():
            create_all(own, "default", "semaphores", [semaphore(f"s{number:04}", 2, ttl="2h") for number in range(2000)])
            create_all(own, "default", "permits", [permit(f"c{number:04}", f"s{number // 5:04}") for number in range(10000)])
            yield own
    finally:
        own.down()


@pytest.mark.alone
def test_stays_usable_with_2000_primitives_and_10000_claims(crowded, page):
    def step(what, action, selector, *words):
        began = time.monotonic()
        action()
        page.shows(selector, *words)
        print(f"{what}: {time.monotonic() - began:.2f} s")
        assert page.script("return document.querySelectorAll('*').length") < 2000

    with dashboard(crowded, "-n", "default") as large:
        step("open", lambda: page.open(large.url), "#tabs", "Primitives 2,000")
        page.until(".totals dd", lambda found: found[:2] == ["4,000", "6,000"], patience=1200)
        step("next page", lambda: page.click("Next"), ".pager", "51 to 100 of 2,000")
        step("all that waits", lambda: page.click("Waiting"), ".pager", "1 to 50 of 6,000")
        step("filter", lambda: page.press("/", "s1999"), "tbody tr:first-child:nth-last-child(3)", "semaphore/s1999")
        step("primitive", lambda: page.click("semaphore/s1999"), ".timeline", "Waiting now 3")
        step("why", lambda: page.click("holder/", QUEUE), "#why", "place 1 of 3")
        step("change", lambda: crowded.api.delete("default", "permits", "c9999"), ".timeline", "Waiting now 2")
