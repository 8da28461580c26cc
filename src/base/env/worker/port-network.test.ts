import { expect, test } from 'vitest';
import { PortNetwork } from './port-network.ts';

test('peers that open a channel simultaneously lose no messages while switching ports', async () => {
  const [a, b] = [new PortNetwork(() => {}), new PortNetwork(() => {})];
  const [ofA, ofB] = [a.channel('raft'), b.channel('raft')];
  const received: unknown[] = [];
  ofB.onmessage = (_, message) => received.push(message);
  const [first, second] = [new MessageChannel(), new MessageChannel()];
  const give = (to: PortNetwork, peer: string, port: MessagePort) =>
    to.receive({ type: 'channel', name: 'raft', peer, port });
  give(b, 'a', first.port2);
  give(b, 'a', second.port2);
  ofA.send('b', 'early');
  give(a, 'b', first.port1);
  give(a, 'b', second.port1);
  ofA.send('b', 'late');
  await expect.poll(() => received.sort()).toEqual(['early', 'late']);
  ofA.close();
  ofB.close();
});
