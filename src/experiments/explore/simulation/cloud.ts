// The cloud of the operator assignment in an exploration. Its calls have the faults of any write, and each instance is
// judged as an object of the kind Instance.

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import type { Instance } from '../../../cluster/user-code/drydock.ts';
import type { KubernetesObject } from '../../../kubernetes/client/index.ts';
import { Cloud, type CloudConnection } from '../../assignments/cloud.ts';
import { unavailable } from '../../assignments/external.ts';
import { timeout } from '../../assignments/interceptor.ts';
import type { Sender } from '../../assignments/simulation/world.ts';
import { otherTeamsInstance } from '../assignments.ts';
import { suffixLength } from '../oracle/names.ts';
import { type OpenLibrary, programSubject } from './program.ts';
import type { Replica, Subject, SubjectHost } from './subject.ts';

const instances = { resource: 'instances', kind: 'Instance' };
/** Each way. It is longer than a request to the API server takes, so that those can overtake a call. */
const latencyMs = 50;

const never = () => new Promise<never>(() => {});

/** The ID counts as a generated name. The tags are left out, because a program may put anything in them. */
const objectOf = ({ id, size }: Instance) => ({
  kind: instances.kind,
  metadata: { name: id, generateName: id.slice(0, -suffixLength), uid: id },
  spec: { size },
});

/** `onWrite` is called in the instant in which a call has had its effect. */
function connect(host: SubjectHost, onWrite: (replica: string) => void): CloudConnection<Replica> {
  const { world } = host;
  const traced = <T>(work: () => T) => world.recording?.bind(work) ?? work;

  /** A dead replica never gets the response. */
  async function roundTrip<T>(replica: Replica, arrive: () => T | Promise<T>): Promise<T> {
    await world.sleep(latencyMs);
    try {
      return await arrive();
    } finally {
      await world.sleep(latencyMs);
      if (!replica.alive) await never();
    }
  }

  return {
    read: (replica, _call, effect) => roundTrip(replica, traced(effect)),
    write(replica, call, effect, method) {
      const sender: Sender = Object.create(replica, { call: { value: world.recording?.call } });
      const send = traced(async () => {
        const result = effect();
        onWrite(replica.name);
        return result;
      });
      world.recording?.note(replica.name, `calls ${call}`);
      return roundTrip(replica, () =>
        host.write(sender, {
          target: { verb: `call to cloud.${method}`, object: '' },
          body: call,
          send,
          refuse() {
            throw unavailable(call);
          },
          lose() {
            throw timeout(call);
          },
        }),
      );
    },
  };
}

const openCloud: OpenLibrary = (host) => {
  let observed = new Map<string, KubernetesObject>();

  function observeChanges(replica: string | undefined): void {
    const before = observed;
    observed = new Map([...cloud.instances.values()].map((each) => [each.id, objectOf(each)]));
    for (const id of new Set([...before.keys(), ...observed.keys()])) {
      const [old, object] = [before.get(id), observed.get(id)];
      if (!deepEqual(old, object)) host.observe({ object: (object ?? old)!, old, gone: !object, replica });
    }
  }

  const cloud = new Cloud(host.world, connect(host, observeChanges), suffixLength);
  cloud.createForOtherTeam(otherTeamsInstance.size, otherTeamsInstance.tags);
  // The run can judge a write only once it has opened.
  host.world.simulation.after(0, () => observeChanges(undefined));
  return (replica) => ({ cloud: cloud.clientFor(replica) });
};

/** Throws if the source does not compile. */
export const operatorSubject = (source: string): Subject => ({
  ...programSubject(source, openCloud),
  externalKinds: [instances],
});
