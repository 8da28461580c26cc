// Runs a lesson's program for the script actions `run` and `stop program`, as the editor's buttons do.

import type { Cluster } from '../../cluster/cluster.ts';
import type { Lesson } from '../format/format.ts';

export interface LessonProgram {
  /** Replaces the program's text, and restarts it. */
  run(text: string): void;
  stop(): void;
}

/** The lesson's program is the first `.ts` file in files/. */
export const programName = (lesson: Lesson): string | undefined =>
  lesson.files.find((file) => file.name.endsWith('.ts'))?.name;

/** Only a bundled lesson may get this, because a program is the cluster's administrator. */
export function lessonProgram(lesson: Lesson, cluster: Cluster): LessonProgram {
  const target = () => {
    const name = programName(lesson);
    if (!name) throw new Error('the lesson has no .ts file in files/');
    if (!cluster.programs) throw new Error('this cluster cannot run programs');
    return { name, programs: cluster.programs };
  };
  return {
    run(text) {
      const { name, programs } = target();
      programs.run(name, text);
    },
    stop() {
      const { name, programs } = target();
      programs.stop(name);
    },
  };
}
