// The HTTP routes of `drydock class`:
//
// - POST class, with {code, key, progress}: submits a student's progress file. Returns 204 or an error message.
// - GET class: streams the board, one line per existing, changed or removed row.
// - DELETE class?id=: removes a row.
//
// Invariants: the class code only allows submitting; everything else requires the teacher's secret. A slow reader gets
// the latest state of each row and blocks nobody.

import { BodyTooLargeError, limitRequestBody } from 'srvx/body-limit';
import { type Clock, every } from '../../../base/env/clock.ts';
import { sameSecret } from '../site/browser-auth.ts';
import type { Route } from '../site/routes.ts';
import { Board, type BoardStore, maxRowLength, type SubmitResult } from './board.ts';

export interface ClassSecrets {
  /** In the students' link. */
  code: string;
  /** In the teacher's link. */
  board: string;
}

export interface ClassOptions extends ClassSecrets {
  clock: Clock;
  store: BoardStore;
  /** The students' links, for the board to show. */
  links: () => readonly string[];
}

const errorResponses: Record<Exclude<SubmitResult, 'accepted'>, [status: number, why: string]> = {
  invalid: [400, 'the report is not a progress file'],
  'too large': [413, 'your progress is too large for the board, so hand in a progress file instead'],
  banned: [410, 'your teacher removed you from the board'],
  'rate limited': [429, 'too many requests: the limit is one per second'],
  full: [503, 'the board is full'],
};
const respond = (status: number, text: string) => new Response(`${text}\n`, { status });
/** Heartbeat interval in ms. */
const heartbeatInterval = 10_000;
const maxBodyBytes = 4 * maxRowLength;
const minKeyLength = 16;
const bearerToken = /^Bearer (?<token>.+)$/;

export function classRoute({ code, board: secret, clock, store, links }: ClassOptions): Route {
  const board = new Board(clock, store);

  async function submit(request: Request): Promise<Response> {
    const sent: unknown = await limitRequestBody(request, maxBodyBytes)
      .json()
      .catch((error: unknown) => (error instanceof BodyTooLargeError ? error : undefined));
    if (sent instanceof BodyTooLargeError) return respond(...errorResponses['too large']);
    const { code: given, key, progress } = (sent ?? {}) as Record<string, unknown>;
    if (
      typeof given !== 'string' ||
      typeof key !== 'string' ||
      typeof progress !== 'string' ||
      key.length < minKeyLength
    )
      return respond(400, 'send {code, key, progress}');
    if (!sameSecret(given, code)) return respond(403, 'this class is over, or its link is wrong');
    const result = board.put(key, progress, (request as { ip?: string }).ip ?? '');
    return result === 'accepted' ? new Response(null, { status: 204 }) : respond(...errorResponses[result]);
  }

  return async (request) => {
    const { pathname, searchParams } = new URL(request.url);
    if (pathname !== '/class') return undefined;
    if (request.method === 'POST') return submit(request);
    const authorization = request.headers.get('authorization') ?? '';
    const given = bearerToken.exec(authorization)?.groups?.['token'] ?? '';
    if (!sameSecret(given, secret)) return respond(403, 'open the board URL that drydock class prints in its terminal');
    if (request.method === 'GET')
      return new Response(streamBoard(board, clock, links()), { headers: { 'cache-control': 'no-store' } });
    if (request.method !== 'DELETE') return respond(405, 'GET, POST or DELETE');
    board.ban(searchParams.get('id') ?? '');
    return new Response(null, { status: 204 });
  };
}

/**
 * JSON lines: first `{links}`, then `{id, text, age}` for a row updated `age` ms ago and `{id}` for a removed one. An
 * empty line is a heartbeat.
 */
function streamBoard(board: Board, clock: Clock, links: readonly string[]): ReadableStream<Uint8Array> {
  const changed = new Set(board.ids());
  const encoder = new TextEncoder();
  let wake = () => {};
  let stop = () => {};
  return new ReadableStream({
    start(controller) {
      controller.enqueue(encoder.encode(`${JSON.stringify({ links })}\n`));
      const unwatch = board.watch((id) => {
        changed.add(id);
        wake();
      });
      const cancel = every(clock, heartbeatInterval, () => wake());
      stop = () => {
        unwatch();
        cancel();
        wake();
      };
    },
    async pull(controller) {
      if (changed.size === 0)
        await new Promise<void>((resolve) => {
          wake = resolve;
        });
      const lines = [...changed].map((id) => {
        const row = board.row(id);
        return `${JSON.stringify(row ? { id, text: row.text, age: clock.now() - row.updatedAt } : { id })}\n`;
      });
      changed.clear();
      controller.enqueue(encoder.encode(lines.join('') || '\n'));
    },
    cancel: () => stop(),
  });
}
