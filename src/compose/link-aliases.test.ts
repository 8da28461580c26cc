import { expect, test } from 'vitest';
import { runWithFakeDaemon } from './testing/fake-daemon.ts';

const image = 'app';
const places = { local: [image] };

test("a link's alias is known to the target's network, unless it is the name of a service", async () => {
  const web = { image, links: ['db:database', 'db:cache'] };
  const services = { web, admin: web, db: { image }, cache: { image } };
  const { created } = await runWithFakeDaemon('up db', services, places);
  expect(created?.networks).toEqual([{ name: 'shop_default', aliases: ['db', 'database'] }]);
});

test.for<[object, boolean]>([
  [{ environment: { URL: 'redis://database:6379', UNSET: null } }, true],
  [{ command: 'ping database' }, true],
  [{ command: 'ping database', links: ['db:database'] }, false],
  [{ command: 'cat database.json' }, false],
])('a third service with %j gets a warning: %s', async ([settings, warns]) => {
  const db = { image, command: 'serve database' };
  const services = { web: { image, links: ['db:database'] }, db, worker: { image, ...settings } };
  const { output, error } = await runWithFakeDaemon('up', services, places);
  expect(error).toBe('');
  expect(output.match(/"\w+" mentions "database"/g)).toEqual(warns ? ['"worker" mentions "database"'] : null);
});
