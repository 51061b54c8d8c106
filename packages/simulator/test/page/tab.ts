/** The page in headless Chromium, opened from a file and used with a mouse, a finger and keys. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { removeFolder, temporaryFolder, waitFor } from "@ovnha/testkit";
import { type Browser, startBrowser } from "@ovnha/testkit/browser";
import { simulatorPage } from "../../src/index.ts";
import type { PageOptions } from "../../src/picture/simulator-page.ts";

/** Runs before the page's script. The page's policy refuses every request, and each refusal is an event. */
const WATCH = `window.troubles = [];
addEventListener("securitypolicyviolation", (event) => troubles.push("request to " + event.blockedURI));
addEventListener("error", (event) => troubles.push(event.message));
addEventListener("unhandledrejection", (event) => troubles.push(String(event.reason)));`;

const KEY_CODES: Readonly<Record<string, number>> = { Tab: 9, Enter: 13, Escape: 27, End: 35, ArrowDown: 40 };

export type Point = { readonly x: number; readonly y: number };

export class Tab {
  readonly browser: Browser;
  readonly folder: string = temporaryFolder();

  constructor(browser: Browser) {
    this.browser = browser;
  }

  static async start(): Promise<Tab> {
    const browser = await startBrowser();
    await browser.call("Page.enable");
    await browser.call("Page.addScriptToEvaluateOnNewDocument", { source: WATCH });
    await browser.call("Emulation.setFocusEmulationEnabled", { enabled: true });
    return new Tab(browser);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.browser[Symbol.asyncDispose]();
    removeFolder(this.folder);
  }

  async open(fragment = "", options: PageOptions = {}, width = 1280): Promise<void> {
    const path = join(this.folder, "page.html");
    writeFileSync(path, simulatorPage(options));
    await this.visit(`${pathToFileURL(path).href}${fragment && "#"}${fragment}`, width);
  }

  /** Opens the page at rest, as for a reader who prefers reduced motion. */
  async visit(url: string, width = 1280): Promise<void> {
    await this.#prefer("reduce");
    // An address that differs only in its fragment would load nothing.
    await this.browser.open("about:blank", width);
    await this.browser.open(url, width);
    await this.idle();
    await this.#prefer("no-preference");
  }

  async #prefer(value: string): Promise<void> {
    await this.browser.call("Emulation.setEmulatedMedia", { features: [{ name: "prefers-reduced-motion", value }] });
  }

  /** Changes the fragment of the open page, as a reader who edits the address. */
  async follow(fragment: string): Promise<void> {
    await this.read(`window.hasChanged = false; addEventListener("hashchange", () => { hasChanged = true }, { once: true });
      location.hash = ${JSON.stringify(fragment)}`);
    await this.until("hasChanged");
    await this.idle();
  }

  read<T>(expression: string): Promise<T> {
    return this.browser.evaluate(expression) as Promise<T>;
  }

  async until(expression: string): Promise<void> {
    await waitFor(async () => Boolean(await this.read(expression)), { what: expression, deadlineMs: 150_000 });
  }

  idle(): Promise<void> {
    return this.until('document.getElementById("app")?.dataset.busy === "false"');
  }

  texts(selector: string): Promise<string[]> {
    return this.read(`[...document.querySelectorAll(${JSON.stringify(selector)})].map((each) => each.textContent)`);
  }

  async text(selector: string): Promise<string> {
    return (await this.texts(selector)).join("\n");
  }

  /** Errors of the script, requests that were refused, and requests that were made. */
  troubles(): Promise<string[]> {
    return this.read(`[...troubles, ...performance.getEntriesByType("resource").map(({ name }) => name)
      .filter((name) => !name.startsWith("blob:"))]`);
  }

  /** Scrolls to an element, and returns the point at this share of its width. */
  pointOf(selector: string, share = 0.5): Promise<Point> {
    return this.read(`{ const element = document.querySelector(${JSON.stringify(selector)});
      element.scrollIntoView({ block: "center" });
      const { left, top, width, height } = element.getBoundingClientRect();
      ({ x: left + width * ${share}, y: top + height / 2 }) }`);
  }

  async mouse(type: "mousePressed" | "mouseMoved" | "mouseReleased", point: Point): Promise<void> {
    const buttons = type === "mouseReleased" ? 0 : 1;
    await this.browser.call("Input.dispatchMouseEvent", { type, ...point, button: "left", buttons, clickCount: 1 });
  }

  async click(selector: string): Promise<void> {
    const point = await this.pointOf(selector);
    await this.mouse("mousePressed", point);
    await this.mouse("mouseReleased", point);
    await this.idle();
  }

  async touch(selector: string): Promise<void> {
    const touchPoints = [await this.pointOf(selector)];
    await this.read('window.hasClick = false; addEventListener("click", () => { hasClick = true }, { once: true })');
    await this.browser.call("Input.dispatchTouchEvent", { type: "touchStart", touchPoints });
    await this.browser.call("Input.dispatchTouchEvent", { type: "touchEnd", touchPoints: [] });
    await this.until("hasClick");
    await this.idle();
  }

  async key(key: string, on?: string): Promise<void> {
    if (on !== undefined) await this.read(`document.querySelector(${JSON.stringify(on)}).focus()`);
    await this.press(key);
    await this.idle();
  }

  /** Does not wait for the page, which may never rest while it plays. */
  async press(key: string): Promise<void> {
    const text = key === "Enter" ? "\r" : key.length === 1 ? key : "";
    const about = { key, windowsVirtualKeyCode: KEY_CODES[key] ?? key.toUpperCase().charCodeAt(0) };
    await this.browser.call("Input.dispatchKeyEvent", { type: "keyDown", ...about, text });
    await this.browser.call("Input.dispatchKeyEvent", { type: "keyUp", ...about });
  }

  async choose(selector: string, value: string): Promise<void> {
    await this.read(`{ const field = document.querySelector(${JSON.stringify(selector)});
      field.value = ${JSON.stringify(value)};
      field.dispatchEvent(new Event("change")) }`);
    await this.idle();
  }
}
