// Compares the images that a lesson's nodes pull with those that are derived from its text for offline use.

import { intentOf } from '../../../../src/base/trace/intents.ts';
import type { Cluster } from '../../../../src/cluster/cluster.ts';
import { localhostPortOf } from '../../../../src/kubernetes/api/localhost-service.ts';
import { mappedImage } from '../../../../src/kubernetes/cri/image-map.ts';
import { bundledCourse } from '../../../../src/lessons/courses/bundled.ts';
import type { Lesson } from '../../../../src/lessons/format/format.ts';
import { fullName } from '../../../../src/lessons/format/image-names.ts';
import { needsOfLesson } from '../../../../src/lessons/offline/needs.ts';

export function watchPulls(lesson: Lesson) {
  const pulled = new Set<string>();
  return {
    observe({ trace }: Cluster): void {
      trace.subscribe((events) => {
        for (const event of events) {
          const image = intentOf(event, 'PullImage')?.image;
          // The registry on localhost is in the cluster.
          if (image && !localhostPortOf(image)) pulled.add(mappedImage(lesson.cluster?.imageMap, image) ?? image);
        }
      });
    },
    async unforeseen(): Promise<string[]> {
      const foreseen = new Set((await needsOfLesson(lesson, bundledCourse)).images.map(fullName));
      return [...pulled].filter((image) => !foreseen.has(fullName(image)));
    },
  };
}
