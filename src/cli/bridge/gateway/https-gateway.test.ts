import { once } from 'node:events';
import { get } from 'node:https';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { ScaledClock } from '../../../base/env/scaled-clock.ts';
import { openAuthority } from '../../../kubernetes/controllers/certificates/authority.ts';
import { type Gateway, openHttpsGateway } from './https-gateway.ts';

let gateway: Gateway;
let respond: () => Response;

beforeEach(async () => {
  const clock = new ScaledClock();
  const authority = await openAuthority(clock.now());
  const pair = await authority.issueServer(['localhost'], ['127.0.0.1']);
  const common = { host: '127.0.0.1', port: 0, clock };
  gateway = await openHttpsGateway({ ...common, ...pair, handler: async () => respond() });
});
afterEach(() => gateway.close());

/** The response body, and whether it ended normally. */
function read(): Promise<{ text: string; complete: boolean }> {
  return new Promise((resolve, reject) => {
    get({ host: '127.0.0.1', port: gateway.port, rejectUnauthorized: false }, (message) => {
      let text = '';
      message.on('data', (chunk) => {
        text += chunk;
      });
      message.on('error', () => {});
      message.on('close', () => resolve({ text, complete: message.complete }));
    }).on('error', reject);
  });
}

test.each([true, false])('a chunked response ends as its source does; complete: %s', async (whole) => {
  respond = () => {
    let pieces = 0;
    const body = new ReadableStream<Uint8Array>({
      pull(controller) {
        if (pieces++ < 2) controller.enqueue(new TextEncoder().encode(`piece ${pieces}\n`));
        else if (whole) controller.close();
        else controller.error(new TypeError('connection lost'));
      },
    });
    return new Response(body);
  };
  expect(await read()).toEqual({ text: 'piece 1\npiece 2\n', complete: whole });
});

test('a write with a dot segment does not reach the handler', async () => {
  respond = () => new Response('deleted');
  const target = { host: '127.0.0.1', port: gateway.port, path: '/api/v1/namespaces/shop/secrets/..' };
  const [response] = await once(get({ ...target, method: 'DELETE', rejectUnauthorized: false }), 'response');
  expect(response.statusCode).toBe(400);
  expect(JSON.parse((await response.toArray()).join(''))).toMatchObject({ kind: 'Status', reason: 'BadRequest' });
});
