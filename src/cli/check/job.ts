// What `drydock check` and its worker thread send each other.

import type { Course } from '../../lessons/courses/format.ts';
import type { CourseObject } from '../../lessons/courses/published.ts';
import type { OwnLesson, OwnTask } from '../course/own-lesson.ts';
import type { SiteFiles } from '../course/site-files.ts';

export type Own = OwnLesson | OwnTask;
export type Nodes = 'hollow' | 'linux';

export const solutionFile = 'solution/steps.txt';

export interface Job {
  own: Own;
  nodes: Nodes;
  /** The built page, and what the course adds to it. */
  site: string;
  files: SiteFiles;
  course: Course | undefined;
  objects: CourseObject[];
  starterFiles: Record<string, Uint8Array>;
  /** Ends a run on hollow nodes at its first `linuxNeed`. */
  stopsIfLinuxNeeded: boolean;
}

/** In the lesson's folder. */
export interface Position {
  file: string;
  line: number;
}

export interface Finding extends Position {
  severity: 'error' | 'warning';
  problem: string;
  /** The problem is not that of the action at `line`. */
  isAboutScript?: boolean;
  notes: string[];
}

export interface Result {
  findings: Finding[];
  /** Why the verdict of hollow nodes cannot be trusted. Completes "because ...". */
  linuxNeed?: string | undefined;
}

export type Message = { position: Position } | { finding: Finding } | { linuxNeed: string } | { done: true };
