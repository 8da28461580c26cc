// Runs one seed of a stage.

import { loadEngine } from '../../cluster/user-code/sandbox/engine.ts';
import type { Stage } from './assignment.ts';
import type { Failure, Fault, Replay } from './protocol.ts';
import { startRecordedServer } from './simulation/recorded-server.ts';
import { ScenarioRun } from './world.ts';

export interface Outcome {
  failure: Pick<Failure, 'reason' | 'message' | 'time'> | undefined;
  faults: Fault[];
  scores: ReadonlyMap<string, number>;
  replay: Replay | undefined;
}

const maxRunMs = 3_600_000;

/** `only` lists the IDs of the faults that may occur. Rejects only for a defect of the scenario or the engine. */
export async function runSeed(
  stage: Stage,
  code: string,
  seed: number,
  { only, record = false }: { only?: readonly string[]; record?: boolean } = {},
): Promise<Outcome> {
  const program = { engine: await loadEngine(), code };
  const { server, recording } = await startRecordedServer(seed, record);
  const { simulation } = server;
  const world = new ScenarioRun({ server, stage, program, only, recording });
  try {
    let done = false;
    stage.scenario(world).then(
      () => {
        done = true;
      },
      (error: unknown) => {
        world.error ??= error;
      },
    );
    const hasEnded = () => done || Boolean(world.failure ?? world.error);
    const endedInTime = await simulation.runUntil(hasEnded, maxRunMs);
    if (!endedInTime) throw new Error(`the scenario of stage ${stage.id} did not end (seed ${seed})`);
    if (!world.failure && world.error) throw world.error;
    // Runs what is still due at this instant, such as the recording of a violation.
    await simulation.run(0);
    const faults = world.faults.injected.map(({ id, time, description }) => ({
      id,
      time,
      description: world.replicas.display(description),
    }));
    return { failure: world.failure, faults, scores: world.scores, replay: recording?.result() };
  } finally {
    world.end();
    await server.stop();
  }
}
