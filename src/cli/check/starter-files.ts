// Finds the broken links and unknown images in a course's starter files.

import { posix } from 'node:path';
import { decodeText, isBinary } from '../../base/lib/encoding/unicode.ts';
import { attempt } from '../../base/lib/errors.ts';
import { parseYamlValue } from '../../kubernetes/api/serializer/yaml-parser.ts';
import { goYamlOptions } from '../../kubernetes/api/serializer/yaml-text.ts';
import { imageMapOf } from '../../lessons/courses/images.ts';
import { builtImages, missingImages } from '../../lessons/format/image-names.ts';
import { LessonWarning } from '../../lessons/format/lesson-warning.ts';
import { referencesOf } from '../../lessons/format/references.ts';
import { linkedFile } from '../../lessons/render/handout-links.ts';
import { type ImageOrigin, missingImageProblem } from '../course/image-names.ts';
import type { ValidCourse } from '../course/site.ts';

type Texts = ReadonlyMap<string, string>;
type Service = { image?: unknown; build?: unknown } | null;
type ComposeFile = { services?: Record<string, Service> } | null;

const markdownName = /\.(md|markdown)$/i;
const yamlName = /\.ya?ml$/;
const dockerfileName = /(^|[/.])(Docker|Container)file(\.(?!md$)[\w-]+)?$/;
/** A full URL, a fragment or a query. */
const uncheckedLink = /^([a-z][\w+.-]*:|\/\/|[#?]|$)/i;

function* brokenLinks(texts: Texts, names: readonly string[]): Generator<LessonWarning> {
  for (const [file, text] of texts) {
    if (!markdownName.test(file)) continue;
    for (const { href, line } of referencesOf(text)) {
      if (uncheckedLink.test(href) || linkedFile(href, file, names)) continue;
      yield new LessonWarning(file, line, `the course's files have no ${href}`);
    }
  }
}

/** The images of the services that have a `build`, possibly in another Compose file of their folder. */
function imagesBuiltByCompose(texts: Texts): string[] {
  const services = [...texts].flatMap(([file, text]) => {
    if (!yamlName.test(file)) return [];
    const document = attempt(() => parseYamlValue(text, goYamlOptions) as ComposeFile);
    return Object.entries(document?.services ?? {}).map(([name, service]) => ({
      id: posix.join(posix.dirname(file), name),
      image: service?.image,
      build: service?.build,
    }));
  });
  const built = new Set(services.filter(({ build }) => build).map(({ id }) => id));
  return services.flatMap(({ id, image }) => (built.has(id) && typeof image === 'string' ? image : []));
}

function* unknownImages(texts: Texts, source: ValidCourse, originOf: ImageOrigin): Generator<LessonWarning> {
  // A lesson may have students build an image that a starter file uses.
  const lessonTexts = source.lessons.flatMap(({ files }) => [...files.values()]);
  const built = [...imagesBuiltByCompose(texts), ...[...texts.values(), ...lessonTexts].flatMap(builtImages)];
  const checked = new Map([...texts].filter(([name]) => yamlName.test(name) || dockerfileName.test(name)));
  for (const { file, line, image } of missingImages(checked, imageMapOf(source.course.imageMap), originOf, built))
    yield new LessonWarning(file, line, missingImageProblem(image));
}

/** The warnings' file names are relative to the course's `files`. */
export function starterFileWarnings(source: ValidCourse, originOf: ImageOrigin): LessonWarning[] {
  const texts = new Map<string, string>();
  for (const [name, bytes] of source.starterFiles) {
    if (!isBinary(bytes)) texts.set(name, decodeText(bytes));
  }
  return [...brokenLinks(texts, [...source.starterFiles.keys()]), ...unknownImages(texts, source, originOf)];
}
