/** Both ends of the way to a worker that runs a `Service`. */
import { Service } from "../service.ts";

type Request = { readonly method: keyof Service; readonly args: unknown[] };
type Result<M extends keyof Service> = Awaited<ReturnType<Service[M]>>;
type Reply = { readonly value?: unknown; readonly error?: string };

/** Answers requests. It is called inside a worker. */
export function serve(): void {
  const service = new Service();
  addEventListener("message", async ({ data: { method, args } }: MessageEvent<Request>) => {
    try {
      postMessage({ value: await Reflect.apply(service[method], service, args) } satisfies Reply);
    } catch (error) {
      postMessage({ error: (error as Error).message } satisfies Reply);
    }
  });
}

/** A worker that gets one request at a time. It starts when it is needed. */
export class Remote {
  readonly #url: string;
  readonly #limitMs: number;
  #worker: Worker | undefined;
  #finish: ((reply: Reply) => void) | undefined;

  constructor(url: string, limitMs: number) {
    this.#url = url;
    this.#limitMs = limitMs;
  }

  /** Rejects with the worker's error, or if it takes too long. A request that still runs is given up. */
  async call<M extends keyof Service>(method: M, ...args: Parameters<Service[M]>): Promise<Result<M>> {
    this.giveUp("another request has replaced it");
    const worker = this.#worker ?? new Worker(this.#url);
    this.#worker = worker;
    worker.postMessage({ method, args } satisfies Request);
    return await new Promise<Result<M>>((resolve, reject) => {
      const tooLong = `the simulation takes more than ${this.#limitMs / 1000} s to compute; shorten the scenario, or use the ovnha sim command`;
      const timer = setTimeout(() => this.giveUp(tooLong), this.#limitMs);
      this.#finish = ({ value, error }) => {
        clearTimeout(timer);
        this.#finish = undefined;
        if (error === undefined) resolve(value as Result<M>);
        else reject(new Error(error));
      };
      worker.onmessage = ({ data }: MessageEvent<Reply>) => this.#finish?.(data);
      worker.onerror = ({ message }) => this.giveUp(message ?? "this browser could not start a Web Worker");
    });
  }

  /** Ends the worker if it is busy. Its request is rejected with this reason. */
  giveUp(why: string): void {
    if (this.#finish === undefined || this.#worker === undefined) return;
    this.#worker.onmessage = null;
    this.#worker.terminate();
    this.#worker = undefined;
    this.#finish({ error: why });
  }
}
