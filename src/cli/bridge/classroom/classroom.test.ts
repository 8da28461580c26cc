import { expect, test } from 'vitest';
import type { Clock } from '../../../base/env/clock.ts';
import { linesOf } from '../../../base/lib/async/lines.ts';
import { maxRowLength } from './board.ts';
import { classRoute } from './routes.ts';

const progress = (name: string) => JSON.stringify({ drydock: 'progress', name, lessons: {} });
const links = ['https://192.0.2.7:4173/#class=abc'];

function open() {
  let now = 0;
  const clock: Clock = { now: () => now, after: () => () => {} };
  const route = classRoute({ code: 'abc', board: 'secret', clock, store: { rows: [], save() {} }, links: () => links });
  const send = async (method: string, body?: unknown, headers: HeadersInit = {}, path = 'class', ip = '192.0.2.1') => {
    const request = new Request(`http://localhost/${path}`, {
      method,
      headers,
      ...(body ? { body: JSON.stringify(body) } : {}),
    });
    return (await route(Object.assign(request, { ip }))) as Response;
  };
  const teacher = { authorization: 'Bearer secret' };
  return {
    request: send,
    teacher,
    pass: (milliseconds: number) => {
      now += milliseconds;
    },
    send: async (student: string, text = progress(student), more: object = {}, ip = '192.0.2.1') =>
      (await send('POST', { code: 'abc', key: student.padEnd(16, '.'), progress: text, ...more }, {}, 'class', ip))
        .status,
    /** Streams the board's updates, line by line. */
    async watch() {
      const lines = linesOf((await send('GET', undefined, teacher)).body as ReadableStream<Uint8Array>);
      return async () => JSON.parse((await lines.next()).value as string);
    },
  };
}

test('the board streams existing rows and each change', async () => {
  const { send, watch, pass } = open();
  expect(await send('ada')).toBe(204);
  pass(2000);
  const next = await watch();
  expect(await next()).toEqual({ links });
  const { id, ...row } = await next();
  expect(row).toEqual({ text: progress('ada'), age: 2000 });
  const later = next();
  expect(await send('ada', progress('Ada'))).toBe(204);
  expect(await later).toEqual({ id, text: progress('Ada'), age: 0 });
});

test("only a row's student can change it, and only the teacher can read the board", async () => {
  const { request, send, teacher, watch } = open();
  await send('ada');
  await send('bo', progress('ada'));
  const next = await watch();
  await next();
  const [ada, bo] = [await next(), await next()];
  expect([ada.text, bo.text]).toEqual([progress('ada'), progress('ada')]);
  expect(ada.id).not.toBe(bo.id);
  expect(JSON.stringify([ada, bo])).not.toContain('ada....');
  // The class code grants no access to the board.
  for (const headers of [{}, { authorization: 'Bearer abc' }] as HeadersInit[])
    for (const method of ['GET', 'DELETE', 'PUT']) expect((await request(method, undefined, headers)).status).toBe(403);
  // A removed student cannot rejoin.
  expect((await request('DELETE', undefined, teacher, `class?id=${ada.id}`)).status).toBe(204);
  expect(await next()).toEqual({ id: ada.id });
  expect([await send('ada'), await send('cy')]).toEqual([410, 204]);
});

test('submissions are validated and limited', async () => {
  const { request, send, pass } = open();
  expect(await send('ada', progress('ada'), { code: 'abd' })).toBe(403);
  expect(await send('ada', progress('a'.repeat(maxRowLength)))).toBe(413);
  expect(await send('ada', progress('a'.repeat(5 * maxRowLength)))).toBe(413);
  expect(await send('ada', 'null')).toBe(400);
  expect((await request('POST', { code: 'abc', key: 'short', progress: progress('') })).status).toBe(400);
  expect([await send('ada'), await send('ada')]).toEqual([204, 429]);
  pass(1000);
  expect(await send('ada')).toBe(204);
  const crowd = await Promise.all(Array.from({ length: 80 }, (_, i) => send(`student ${i}`)));
  expect([crowd.filter((status) => status === 204).length, crowd.at(-1)]).toEqual([79, 503]);
  expect(await send('from elsewhere', progress(''), {}, '192.0.2.2')).toBe(204);
});
