import { type BrowserContext, chromium, type Request, type Page as Tab } from "playwright-core";
import { pause } from "../../src/system/process.ts";
import { findProgram } from "../../src/local/packages.ts";

/** A Chromium of this machine. */
export function findBrowser(): string | undefined {
  const names = ["chromium", "chromium-browser", "google-chrome"];
  return names.map((name) => findProgram(name)).find((path) => path !== undefined);
}

/** A headless browser that opens no port, with a temporary profile. */
export class Browser {
  readonly #context: BrowserContext;

  private constructor(context: BrowserContext) {
    this.#context = context;
  }

  /** @throws with installation instructions if the machine has no Chromium */
  static async start(): Promise<Browser> {
    const executablePath = findBrowser();
    if (executablePath === undefined)
      throw new Error("no Chromium was found on the PATH; install it, on Debian by apt-get install chromium");
    // Playwright would otherwise end this process on Ctrl-C, before the command has reported it.
    const options = { executablePath, args: ["--disable-gpu"], handleSIGINT: false };
    const context = await chromium.launchPersistentContext("", options);
    // Callers set their own limits, which are longer on a busy machine.
    context.setDefaultTimeout(0);
    return new Browser(context);
  }

  async open(url: string, size: { readonly width: number; readonly height: number }): Promise<Page> {
    const tab = await this.#context.newPage();
    const page = new Page(tab);
    await tab.setViewportSize(size);
    await tab.goto(url, { waitUntil: "commit" }).catch((cause: Error) => {
      throw new Error(`${url} cannot be opened: ${/net::\w+/.exec(cause.message)?.[0] ?? cause.message}`, { cause });
    });
    return page;
  }

  end(): Promise<void> {
    return this.#context.close();
  }
}

/** Time without requests after which a page counts as fully rendered. */
const quietMilliseconds = 700;

export class Page {
  /** Errors in the browser's console. */
  readonly errors: string[] = [];
  readonly #tab: Tab;
  readonly #asked = new Set<Request>();
  #lastChange = performance.now();

  constructor(tab: Tab) {
    this.#tab = tab;
    const note = (isOpen: boolean) => (request: Request) => {
      if (isOpen) this.#asked.add(request);
      else this.#asked.delete(request);
      this.#lastChange = performance.now();
    };
    tab.on("request", note(true)).on("requestfinished", note(false)).on("requestfailed", note(false));
    tab.on("pageerror", (error) => this.errors.push(error.stack || error.message));
    tab.on("console", (message) => {
      if (["error", "assert"].includes(message.type()))
        this.errors.push(`${message.text()} ${message.location().url}`.trim());
    });
  }

  /** Waits until the page has content, has received all responses, and is idle. @throws if that takes too long */
  async settled(seconds = 20): Promise<void> {
    const deadline = performance.now() + seconds * 1000;
    const isQuiet = () => this.#asked.size === 0 && performance.now() - this.#lastChange > quietMilliseconds;
    const hasWords =
      "new Promise((tell) => requestIdleCallback(() => tell(/\\S/.test(document.body?.innerText ?? ''))))";
    while (!isQuiet() || !(await this.read<boolean>(hasWords)) || !isQuiet()) {
      if (performance.now() > deadline) throw new Error(`the page has not loaded after ${seconds} s`);
      await pause(50);
    }
  }

  /** The value of an expression in the page. */
  read<Value>(expression: string): Promise<Value> {
    return this.#tab.evaluate(expression);
  }

  /** Presses a key, such as `Enter`, on the focused element. */
  press(key: string): Promise<void> {
    return this.#tab.keyboard.press(key);
  }

  /** A PNG screenshot. */
  picture(): Promise<Buffer> {
    return this.#tab.screenshot();
  }

  close(): Promise<void> {
    return this.#tab.close();
  }
}
