// The HTTP client. Addresses are relative to the page, so the console also works under a path prefix.
import { JsonSyntaxError, parseJson, serializeJson } from '../base/json';
import { createStore, savedStore } from '../base/store';

/** The token stays in this tab. Its name includes the path, because one proxy may serve several clusters. */
export const token = savedStore('sessionStorage', `mainstay.token:${location.pathname}`, '');

/** Counts the responses that rejected the token, for example because it was revoked. */
export const rejections = createStore(0);

export class ApiError extends Error {
  /** The status is 0 if no response arrived. */
  constructor(readonly status: number, readonly code: string, detail: string, readonly pointer?: string) {
    super(detail);
  }

  /** Whether the same request may succeed later. */
  get transient(): boolean {
    return this.status === 0 || this.status >= 500;
  }
}

/** Any other exception than a cancellation is a bug of the console. The browser then logs it with its stack. */
export function toApiError(error: unknown): ApiError {
  if (error instanceof ApiError) return error;
  if (!(error instanceof DOMException && error.name === 'AbortError')) reportError(error);
  return new ApiError(0, 'console', error instanceof Error ? error.message : String(error));
}

export type Method = 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';

export interface Options {
  body?: unknown;
  /** The names of the response fields that keep their source text. */
  raw?: string[];
  headers?: Record<string, string>;
  /** The idempotency key of a write. */
  key?: string;
  signal?: AbortSignal;
}

export interface Reply {
  status: number;
  headers: Headers;
  text: string;
}

/** A template tag that percent-encodes its values. */
export function url(texts: TemplateStringsArray, ...values: (string | number)[]): string {
  return texts.reduce((path, text, index) => path + encodeURIComponent(values[index - 1] ?? '') + text);
}

/** The condition that makes the node reject an action whose dry run would now differ. A node of an earlier release sends no tag. */
export const ifMatch = (etag: string | undefined): Record<string, string> => (etag === undefined ? {} : { 'If-Match': etag });

/** Starts with the time, because the nodes store ordered keys more cheaply. */
export function newIdempotencyKey(): string {
  const random = [...crypto.getRandomValues(new Uint8Array(10))].map((byte) => byte.toString(16).padStart(2, '0'));
  return `${Date.now().toString(16).padStart(12, '0')}-${random.join('')}-console`;
}

// A browser opens six connections to a host. Requests that wait for a quorum must leave some free for the state of the cluster.
const slots = { free: 4, waiting: [] as (() => void)[] };
const neverQueued = /^v1\/(identity|nodes|doctor|sign-out)(\?|$)/;
const timeoutMs = 65_000;
const bodyBytesMax = 2 * 1024 * 1024;

async function inSlot<T>(work: () => Promise<T>): Promise<T> {
  if (slots.free > 0) slots.free -= 1;
  else await new Promise<void>((resolve) => slots.waiting.push(resolve));
  try {
    return await work();
  } finally {
    const next = slots.waiting.shift();
    if (next) next();
    else slots.free += 1;
  }
}

async function exchange(path: string, init: RequestInit, signal?: AbortSignal): Promise<Reply> {
  const controller = new AbortController();
  const abort = () => controller.abort();
  const timer = setTimeout(abort, timeoutMs);
  signal?.addEventListener('abort', abort);
  if (signal?.aborted) abort();
  try {
    const response = await fetch(path, { ...init, cache: 'no-store', redirect: 'error', signal: controller.signal });
    return { status: response.status, headers: response.headers, text: await response.text() };
  } catch {
    throw new ApiError(0, 'unreachable', '');
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener('abort', abort);
  }
}

function problemOf({ status, headers, text }: Reply): ApiError {
  const fromNode = headers.get('Content-Type')?.includes('problem+json');
  if (!fromNode) return new ApiError(status, status >= 500 ? 'unreachable' : 'proxy', `HTTP ${status}`);
  const problem = parseJson<{ type: string; title: string; detail?: string; pointer?: string }>(text);
  return new ApiError(status, problem.type.replace('/errors/', ''), problem.detail ?? problem.title, problem.pointer);
}

function headersOf(method: Method, options: Options): Record<string, string> {
  const headers: Record<string, string> = { Accept: 'application/json', 'Mainstay-Console': '1' };
  if (token.get() !== '') headers.Authorization = `Bearer ${token.get()}`;
  if (method !== 'GET') headers['Idempotency-Key'] = options.key ?? newIdempotencyKey();
  if (options.body !== undefined) headers['Content-Type'] = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
  return { ...headers, ...options.headers };
}

/** Sends a request and returns the exact response. Throws an `ApiError` unless the request succeeds. */
export async function request(method: Method, path: string, options: Options = {}): Promise<Reply> {
  // A browser resolves these segments, so a request for the record ".." would reach its collection instead.
  if (/(^|\/)\.\.?(\/|$)/.test(path.split('?')[0] ?? '')) throw new ApiError(400, 'dot_segment', '');
  const init = { method, headers: headersOf(method, options), body: options.body === undefined ? undefined : serializeJson(options.body) };
  // A node hangs up on a larger request, which would look like a write with an unknown outcome.
  if (new Blob([init.body ?? '']).size > bodyBytesMax) throw new ApiError(413, 'too_large', '');
  const work = () => exchange(path, init, options.signal);
  const reply = await (neverQueued.test(path) ? work() : inSlot(work));
  if (reply.status === 401 && path !== 'v1/identity') rejections.set(rejections.get() + 1);
  if (reply.status >= 400) throw problemOf(reply);
  return reply;
}

export async function send<T>(method: Method, path: string, options: Options = {}): Promise<T> {
  const reply = await request(method, path, options);
  try {
    return parseJson<T>(reply.text || 'null', options.raw);
  } catch (error) {
    throw error instanceof JsonSyntaxError ? new ApiError(502, 'proxy', error.message) : error;
  }
}

export const get = <T>(path: string, options?: Options): Promise<T> => send<T>('GET', path, options);
