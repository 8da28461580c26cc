// A fetch that reads the cluster at a past revision, using lists at an exact resourceVersion. Any client (the
// inspector, kubectl, an explanation) can use it unchanged.
//
// Invariant: it is read-only. A single object is read with a list that selects its name, because upstream's GET cannot
// return an old revision.

type Fetch = (path: string, init?: RequestInit) => Promise<Response>;

export interface PastMoment {
  revision: number;
  /** The cluster time in ms at which logs end. */
  time: number;
}

/** Non-resource paths (discovery, versions) are served from the current state. */
export function fetchAt(fetch: Fetch, { revision, time }: PastMoment): Fetch {
  return async (path, init) => {
    const method = init?.method ?? 'GET';
    if (method !== 'GET') return status(405, 'MethodNotAllowed', 'a past revision is read-only');
    const url = new URL(path, 'http://cluster');
    const at = parsePath(url.pathname);
    if (!at) return fetch(path, init);
    if (at.subresource === 'log') return logAt(fetch, url, time, init);
    if (at.subresource) return fetch(path, init);
    const query = url.searchParams;
    if (query.has('watch')) return status(405, 'MethodNotAllowed', 'a past revision cannot be watched');
    if (!query.has('continue')) {
      query.set('resourceVersion', String(revision));
      query.set('resourceVersionMatch', 'Exact');
    }
    if (!at.name) return fetch(`${url.pathname}${url.search}`, init);
    query.set('fieldSelector', `metadata.name=${at.name}`);
    const response = await fetch(`${at.collection}${url.search}`, init);
    if (!response.ok) return response;
    const list = (await response.json()) as { kind: string; apiVersion: string; items?: object[]; rows?: object[] };
    // kubectl expects a one-row table for a single object.
    if (list.rows?.length) return Response.json(list);
    const item = list.items?.[0];
    if (!item) return status(404, 'NotFound', `${at.resource} "${at.name}" not found`);
    return Response.json({ apiVersion: list.apiVersion, kind: list.kind.replace(/List$/, ''), ...item });
  };
}

interface ResourcePath {
  collection: string;
  resource: string;
  name: string | undefined;
  subresource: string | undefined;
}

const groupVersionPath = /^(?<root>\/api\/v1|\/apis\/[^/]+\/[^/]+)\/(?<rest>.+)$/;

/** Parses a path such as /api/v1/namespaces/a/pods/b/log. Undefined for discovery and non-resource paths. */
function parsePath(path: string): ResourcePath | undefined {
  const { root, rest = '' } = groupVersionPath.exec(path)?.groups ?? {};
  if (!root) return undefined;
  const parts = rest.split('/');
  const isNamespaced = parts[0] === 'namespaces' && parts.length > 2;
  const scope = isNamespaced ? parts.slice(0, 2) : [];
  const [resource = '', name, subresource] = parts.slice(scope.length);
  return {
    collection: [root, ...scope, resource].join('/'),
    resource,
    name: name && decodeURIComponent(name),
    subresource,
  };
}

/** The log up to `time` of the container instance that was running then, if the node still has it. */
async function logAt(fetch: Fetch, url: URL, time: number, init?: RequestInit): Promise<Response> {
  const query = new URLSearchParams(url.search);
  const stamped = query.get('timestamps') === 'true';
  const tail = Number(query.get('tailLines') ?? Number.POSITIVE_INFINITY);
  // sinceSeconds is relative to `time`.
  const from = time - Number(query.get('sinceSeconds') ?? Number.POSITIVE_INFINITY) * 1000;
  for (const name of ['follow', 'tailLines', 'sinceSeconds']) query.delete(name);
  query.set('timestamps', 'true');
  const read = (more: string) => fetch(`${url.pathname}?${query}${more}`, init);
  let response = await read('');
  if (response.status === 404)
    return status(404, 'NotFound', 'The log is no longer available: a node deletes logs together with their pod.');
  if (!response.ok) return response;
  let lines = linesIn(await response.text());
  const first = lines[0];
  if (first !== undefined && timeOfLine(first) > time && !query.has('previous')) {
    // The current instance started later, so try the previous one.
    response = await read('&previous=true');
    lines = response.ok ? linesIn(await response.text()) : [];
  }
  const inRange = lines.filter((line) => timeOfLine(line) >= from && timeOfLine(line) <= time);
  const lastLines = inRange.slice(Math.max(0, inRange.length - tail));
  const shown = stamped ? lastLines : lastLines.map((line) => line.slice(line.indexOf(' ') + 1));
  return new Response(shown.join(''), { headers: { 'content-type': 'text/plain' } });
}

/** Parses a log line's timestamp prefix. */
const timeOfLine = (line: string) => Date.parse(line.slice(0, line.indexOf(' ')));

/** Each with its newline, which the last may lack. */
const linesIn = (text: string): string[] => text.match(/[^\n]+\n?/g) ?? [];

function status(code: number, reason: string, message: string): Response {
  const body = { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Failure', message, reason, code };
  return Response.json(body, { status: code });
}
