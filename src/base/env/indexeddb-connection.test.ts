import 'fake-indexeddb/auto';
import { forceCloseDatabase } from 'fake-indexeddb';
import { unwrap } from 'idb';
import { expect, test } from 'vitest';
import { Connection, isConnectionClosedError } from './indexeddb-connection.ts';

test('pending and later operations fail when the browser closes the connection', async () => {
  const connection = new Connection('unanswered', (database) => void database.createObjectStore('all' as never));
  const unanswered = connection.use((database) => {
    forceCloseDatabase(unwrap(database) as never);
    return new Promise(() => {});
  });
  await expect(unanswered).rejects.toSatisfy(isConnectionClosedError);
  const later = connection.use((database) => database.count('all' as never));
  await expect(later).rejects.toSatisfy(isConnectionClosedError);
});
