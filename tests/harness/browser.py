"""`kondctl dashboard` as a process, and its page in Debian's Chromium."""
import contextlib
import http.client
import json
import select
import urllib.parse

from harness.slowness import in_time
from harness.world import wait_for

PATIENCE = 60  # seconds
KEYS = {"Tab": "\ue004", "Enter": "\ue007", "Escape": "\ue00c"}  # of the WebDriver protocol
FLAGS = ("--headless=new", "--window-size=1280,900", "--disable-dev-shm-usage",
         "--no-sandbox",  # which root cannot have
         "--no-proxy-server", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1")  # it reaches no other host


class Dashboard:
    def __init__(self, process):
        self.process = process
        in_time(select.select([process.stdout], [], [], 5 * PATIENCE)[0], "kondctl prints no URL")
        self.url = process.stdout.readline().strip()
        assert self.url, f"kondctl has ended: {process.stderr.read()}"
        self.address = urllib.parse.urlparse(self.url)

    def request(self, path, method="GET", **headers):
        """The response, with its `body`. A relative path is below the secret."""
        with contextlib.closing(http.client.HTTPConnection(self.address.netloc, timeout=PATIENCE)) as connection:
            connection.request(method, path if path.startswith("/") else self.address.path + path, headers=headers)
            response = connection.getresponse()
            response.body = response.read()
            return response

    def get(self, path, **query):
        response = self.request(f"{path}?{urllib.parse.urlencode(query, quote_via=urllib.parse.quote)}")
        assert response.status == 200, f"{path}: {response.status} {response.body}"
        return json.loads(response.body)


@contextlib.contextmanager
def dashboard(world, *flags, **options):
    with world.start_kondctl("dashboard", *flags, **options) as process:
        yield Dashboard(process)
        process.kill()


class Page:
    """Selectors are those of CSS. `driver` is Selenium's."""

    def __init__(self, driver):
        self.driver, self.script = driver, driver.execute_script

    def open(self, url):
        self.driver.get(url)
        self.shows("#source", "Live")

    def resize(self, width, height):
        """A narrow one is a phone, whose scroll bar takes no room."""
        self.driver.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", {"width": width, "height": height, "deviceScaleFactor": 1, "mobile": width < 500})

    def go(self, **route):
        self.script("location.hash = arguments[0]", urllib.parse.urlencode(route))

    def sees(self, selector, text):
        """Waits until such an element is wholly in the window, with nothing in front of it. Does not scroll."""
        look = """return [...document.querySelectorAll(arguments[0])].filter(one => one.innerText.startsWith(arguments[1])).some(one => {
            const {left, right, top, bottom} = one.getBoundingClientRect();
            const points = [[left + 8, top + 12], [right - 8, bottom - 12], [(left + right) / 2, bottom - 2]];
            return points.every(([x, y]) => one.contains(document.elementFromPoint(x, y)));
        })"""
        wait_for(f"{selector} with {text!r} is in view", lambda: self.script(look, selector, text), PATIENCE, every=0.1)

    def texts(self, selector):
        return self.script("return [...document.querySelectorAll(arguments[0])].map(one => one.innerText.replace(/\\s+/g, ' ').trim())", selector)

    def until(self, selector, is_wanted, patience=PATIENCE):
        """Waits until the texts of these elements are as wanted."""
        wait_for(lambda: f"{selector} has {self.texts(selector)}", lambda: is_wanted(self.texts(selector)), patience, every=0.1)

    def lists(self, selector, *texts):
        self.until(selector, lambda found: found == list(texts))

    def shows(self, selector, *words):
        self.until(selector, lambda found: any(all(word in text for word in words) for text in found))

    def link(self, text, within="body"):
        find = "return [...document.querySelectorAll(arguments[0])].find(one => (one.ariaLabel || one.innerText).startsWith(arguments[1]))"
        return wait_for(f"{within} has a link {text!r}", lambda: self.script(find, f"{within} a[href]", text), PATIENCE, every=0.1)

    def click(self, text, within="body"):
        self.link(text, within).click()

    def focused(self):
        return self.driver.switch_to.active_element

    def press(self, *keys):
        for key in keys:
            self.focused().send_keys(KEYS.get(key, key))

    def tab_to(self, text, within="body"):
        link = self.link(text, within)
        for _ in range(50):
            if self.focused() == link:
                return
            self.press("Tab")
        raise AssertionError(f"Tab does not reach {text!r}")


@contextlib.contextmanager
def browser():
    """Fails at its end if a script has thrown, or has broken the Content-Security-Policy."""
    # Only the long tests need Selenium. All others are collected without it.
    from selenium import webdriver

    options = webdriver.ChromeOptions()
    for flag in FLAGS:
        options.add_argument(flag)
    options.ignore_local_proxy_environment_variables()
    with webdriver.Chrome(service=webdriver.chrome.service.Service("/usr/bin/chromedriver"), options=options) as driver:
        yield Page(driver)
        assert not [entry for entry in driver.get_log("browser") if entry["source"] != "network"]
