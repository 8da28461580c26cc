// The repairs of a sitting's fault tasks: the stored ones, and the one that the candidate is waiting for.

import { messageOf } from '../../../base/lib/errors.ts';
import { giveUp, isRepair, type Repair, type RepairStore } from '../../../lessons/exams/repair.ts';
import type { ExamTask } from '../../../lessons/exams/task.ts';
import type { Features } from '../../state/features.ts';
import { createExamHost } from './exam-host.ts';

type Dependencies = Pick<Features, 'commands' | 'connection' | 'faults' | 'files'>;

interface Setting {
  read(): Record<string, unknown> | undefined;
  write(repairs: Record<string, unknown>): void;
}

export class Repairs implements RepairStore {
  /** The ID of the task that is being repaired, or ''. */
  running = $state('');
  /** The errors of failed repairs, by task ID. */
  errors = $state<Record<string, string>>({});
  /** Resolves when the running repair ends. */
  finished = Promise.resolve();
  readonly #page: Dependencies;
  readonly #setting: Setting;

  constructor(page: Dependencies, setting: Setting) {
    this.#page = page;
    this.#setting = setting;
  }

  get(id: string): Repair | undefined {
    const stored = this.#setting.read()?.[id];
    return isRepair(stored) ? stored : undefined;
  }

  async set(id: string, repair: Repair): Promise<void> {
    // Otherwise a repair's reboot could lose the candidate's files on a node, and a reload could lose the repair.
    await import('../../../cluster/storage/operations.ts').then(({ flushRunning }) => flushRunning()).catch(() => {});
    this.#setting.write({ ...this.#setting.read(), [id]: repair });
    this.#page.faults.read();
  }

  start(task: ExamTask): void {
    const { cluster } = this.#page.connection;
    if (!cluster || cluster.readOnly || this.running) return;
    const { id } = task.template;
    const run = async () => {
      try {
        await this.#page.files.flush();
        await giveUp(task, createExamHost(this.#page, cluster), this);
      } catch (error) {
        this.errors[id] = messageOf(error);
      }
      this.running = '';
    };
    this.running = id;
    this.finished = run();
  }

  /** The notes about repairs to include in the exam's result. */
  notes(tasks: readonly ExamTask[]): string[] {
    return tasks.flatMap(({ template }, index) => {
      const repair = this.get(template.id);
      if (!repair) return [];
      return repair.recoversAt
        ? `Task ${index + 1} was marked first, and its fault was then repaired for the other tasks.`
        : `The fault of task ${index + 1} could not be repaired, which may have cost other tasks points.`;
    });
  }
}
