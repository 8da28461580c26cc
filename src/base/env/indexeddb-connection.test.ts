import 'fake-indexeddb/auto';
import { forceCloseDatabase } from 'fake-indexeddb';
import { unwrap } from 'idb';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Connection, disconnectDatabases, isConnectionClosedError } from './indexeddb-connection.ts';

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

test('disconnecting waits for transactions, and delays every new connection', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  type Schema = { all: { key: string; value: number } };
  const connect = () => new Connection<Schema>('in use', (database) => void database.createObjectStore('all'));
  const connection = connect();
  const onWritten = vi.fn();
  void connection.use((database) => database.put('all', 1, 'key')).then(onWritten);
  void disconnectDatabases();
  // This call finds no connection, and must wait all the same.
  await disconnectDatabases();
  expect(onWritten).toHaveBeenCalled();
  await expect(connection.use((database) => database.count('all'))).rejects.toSatisfy(isConnectionClosedError);

  const open = vi.spyOn(indexedDB, 'open');
  const later = connect().use((database) => database.get('all', 'key'));
  await vi.advanceTimersByTimeAsync(4000);
  expect(open).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(1000);
  expect(await later).toBe(1);
});
