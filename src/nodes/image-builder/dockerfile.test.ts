// The values are those of BuildKit 0.25. test/conformance/docker/dockerfile.test.ts compares with it.
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Dockerfile variables

import { expect, test } from 'vitest';
import { buildInMemory } from './testing/memory-build.ts';

const files = { 'a.txt': 'a', 'b c.txt': 'b' };
const build = (dockerfile: string) => buildInMemory({ dockerfile }, { files });
const buildSteps = (steps: string) => build(`FROM busybox AS first\n${steps}`);

test.each([
  ['ENV A=env\nARG A=arg\nLABEL a=$A', { Env: ['PATH=/bin', 'A=env'], Labels: { a: 'arg' } }],
  ['ENV A=1\nENV A=2 B=$A', { Env: ['PATH=/bin', 'A=2', 'B=1'] }],
  ['ARG TARGETSTAGE\nLABEL a=$TARGETSTAGE', { Labels: { a: 'first' } }],
  ['ENV A="/a b"\nVOLUME $A\nVOLUME [" /c "]', { Volumes: { '/a b': {}, '/c': {} } }],
  ['EXPOSE 80/ 127.0.0.1:1:081', { ExposedPorts: { '80/tcp': {}, '81/tcp': {} } }],
  ['HEALTHCHECK --timeout="2s" --retries=+2 --interval= CMD a', { Healthcheck: { Timeout: 2e9, Retries: 2 } }],
  ['ONBUILD RUN <<A\nFROM x\nA', { OnBuild: ['RUN <<A\nFROM x\nA'] }],
])('%j sets the configuration', async (steps, config) => {
  const { image, warnings } = await buildSteps(steps);
  expect(image.document.config).toMatchObject(config);
  expect(warnings).toEqual([]);
});

test('a directive may be indented, and ends at the first other line', async () => {
  const labels = async (start: string) =>
    (await build(`${start}\nFROM scratch\nLABEL a=\\x`)).image.document.config?.Labels;
  expect(await labels('  #\tESCAPE = `')).toEqual({ a: '\\x' });
  expect(await labels('# other=1\n# escape=`')).toEqual({ a: 'x' });
  expect(await labels('# check=escape=`')).toEqual({ a: 'x' });
});

test.each([
  ['# escape=` (backtick)', 'invalid escape token'],
  ['# escape= ', 'invalid escape token'],
  ['# escape=`\n# escape=`', 'line 2: only one escape parser directive can be used'],
])('%j is refused', async (directive, message) => {
  await expect(build(`${directive}\nFROM scratch`)).rejects.toThrow(message);
});

test('--exclude loses its quotes, and expands no variables', async () => {
  const dockerfile = `FROM scratch\nCOPY --exclude="it's" --exclude=$a . /`;
  const { tree } = await buildInMemory({ dockerfile }, { files: { "it's": '', $a: '', kept: '' } });
  expect(tree.below('').map(({ header }) => header.name)).toEqual(['kept']);
});

test('the history has expanded values', async () => {
  const { image } = await buildSteps(`ARG A=1 B
ENV C "$A  2"
EXPOSE 9 80-81
COPY --link --chown=$A a.txt <<x /$A/
x
RUN true
ONBUILD USER 1
HEALTHCHECK --retries=3 --interval=90s CMD a
CMD echo "$A\u00a0"`);
  expect(image.document.history?.map(({ created_by }) => created_by)).toEqual([
    'ARG A=1 B',
    'ENV C=1  2',
    'EXPOSE [80/tcp 81/tcp 9/tcp]',
    'COPY --chown=1 a.txt <<x /1/ # buildkit',
    'RUN |2 A=1 B= /bin/sh -c true # buildkit',
    `HEALTHCHECK &{["CMD-SHELL" "a"] "1m30s" "0s" "0s" "0s" '\\x03'}`,
    'CMD ["/bin/sh" "-c" "echo \\"$A\\u00a0\\""]',
  ]);
});

test.each([
  ['COPY <<\\A /f\n$PATH\nA', '/bin\n'],
  ['COPY -- <<-A"" /f\n\t$PATH\n\tA', '$PATH\n'],
  ['ONBUILD COPY <<A /f\ntext\nA\nFROM first', 'text\n'],
  ['FROM scratch AS first\nCOPY a.txt /\nFROM scratch\nCOPY --from="FIRST" a.txt /f', 'a'],
])('%j writes %j', async (steps, content) => {
  const { tree } = await buildSteps(steps);
  expect(new TextDecoder().decode(tree.stat('f')?.data)).toBe(content);
});

test('a numeric --chmod also applies to the directories that COPY creates', async () => {
  const { tree } = await buildSteps('COPY --chmod=640 a.txt /numeric/\nCOPY --chmod=u+x a.txt /symbolic/');
  expect([tree.stat('numeric')?.header.mode, tree.stat('symbolic')?.header.mode]).toEqual([0o640, 0o755]);
});

test.each([
  ['CMD ["sleep", 5]', 'arrays must be comprised of strings only', '["sleep", "5"]'],
  ['ONBUILD COPY --link ["a", 5]', 'arrays must be comprised of strings only', '["sleep", "5"]'],
  ['ONBUILD HEALTHCHECK CMD ["a", 5]', 'arrays must be comprised of strings only', '["sleep", "5"]'],
  ['ARG A = 1', 'ARG names can not be blank', 'ARG NAME=value'],
  ['LABEL "a b" c', 'matching double-quote', 'LABEL "my name"=value'],
  ['ENV A=${PATH/bin}', "missing '/' in ${}", '${NAME/pattern/}'],
  ['ENV A=${2FA}', 'unsupported modifier (F) in substitution', 'with a letter'],
  ['ENV A=${PATH%%\\.*}', "invalid escape '\\.'", 'Remove that backslash'],
  ['COPY "b c.txt" /', 'matching double-quote', 'JSON form'],
  ['COPY b\\ c.txt /', '"/b": not found', 'JSON form'],
  ['COPY << A /f\nA', '"/<<": not found', 'Remove the space'],
  ['COPY --chmod=1 --chmod=2 a.txt /', 'duplicate flag specified: --chmod', 'Remove one'],
  ['COPY --chmod 755 a.txt /', 'missing a value on flag: --chmod', '--chmod=VALUE'],
  ['COPY --link=no a.txt /', 'expecting boolean value for flag --link, not: no', '--link=false'],
  ['COPY --from=${A:-busybox} / /', 'variable expansion is not supported for --from', 'AS source'],
  ['COPY --from=b / /\nFROM scratch AS b\nFROM first', 'defined before current stage "first"', 'in line 3'],
  ['COPY --from=b / /\nFROM scratch AS b\nCOPY --from=0 / /\nFROM scratch', 'circular dependency', 'above'],
  ['COPY --from=9 / /\nFROM scratch', 'invalid stage index 9', 'above'],
  ['COPY ["a.txt", "<<b"]', 'cannot accept a heredoc as a destination', 'destination last'],
  ['RUN --mount=from=1,target=/a true\nFROM scratch\nFROM first', 'cannot mount from stage "1" to "/a"', 'in line 3'],
  ['RUN --mount=from=$A,target=/a true', "'from' doesn't support variable expansion", 'AS source'],
  ['RUN --mount=target=/a,x=1 true', "unexpected key 'x' in 'x=1'", 'type, from'],
  ['RUN --network=lan true', 'invalid network mode "lan"', 'default or none'],
  ['RUN echo $((1 << 2))', 'unterminated heredoc', 'spaces around a shift'],
  ['RUN <<- A\nA', 'line 3: unknown instruction: A', 'after "<<-" in line 2'],
  ['RUN a \\\u00a0\n && b', 'line 3: unknown instruction: &&', 'no-break space'],
  ['HEALTHCHECK --retries=9999999999 CMD a', 'value out of range', 'at most'],
  ['HEALTHCHECK --interval=1us CMD a', 'cannot be less than 1ms', '--interval=30s'],
  ['VOLUME $UNSET', 'VOLUME specified can not be an empty string', 'variables'],
  ['EXPOSE x:80', 'invalid hostPort: x', 'EXPOSE 80'],
  ['STOPSIGNAL SIGFOO', 'invalid signal: SIGFOO', 'SIGTERM'],
])('%j is refused, with a hint', async (steps, problem, hint) => {
  const printed = await buildSteps(steps).catch(({ message }) => message.split('\n'));
  expect(printed).toEqual([expect.stringContaining(problem), expect.stringContaining(hint)]);
});

test.each([
  ['CMD', 'write CMD []'],
  ['RUN <<-A\n\t#!/bin/sh\nA', 'indented "#!"'],
  ['ONBUILD RNU a', 'this trigger will fail: unknown instruction: RNU'],
  ['ONBUILD ENV =a', 'this trigger will fail: ENV names can not be blank'],
  ['RUN ls\u00a0-l', 'no-break space'],
  ['CMD [“a”]', 'typographic quote'],
  ['RUN ls –l', 'typographic dash'],
])('%j builds with a warning', async (steps, text) => {
  const { warnings } = await buildSteps(steps);
  expect(warnings).toEqual([expect.stringContaining(text)]);
  expect(warnings[0]).toMatch(/^WARNING: line 2: /);
});

test('text in quotes may have any character', async () => {
  expect((await buildSteps('LABEL a="b\u00a0– “c”"\nRUN echo It’s \'– a\'')).warnings).toEqual([]);
});

test('an invalid operand fails the build, even in a stage that is not built', async () => {
  await expect(buildSteps('SHELL sh\nFROM scratch')).rejects.toThrow('line 2: SHELL requires the arguments');
});

const lines = (count: number, line: string) => `${line}\n`.repeat(count);

test.each([
  ['unknown instruction: ``` (this is a Markdown code fence', '```'],
  ['found an invisible character', '\u200bUSER 1'],
  ['found a typographic quote', 'ENV A=“b c”'],
  ['ENV must have two arguments', 'ONBUILD ENV A'],
  ['can\'t find = in "b"', 'ONBUILD LABEL a=1 b'],
  ['unknown flag: --linkÂ (found a no-break space', 'COPY --link\u00a0a.txt /'],
  ['failed to parse stage name "“a”": invalid reference format', 'FROM “a”\nFROM first'],
  ['failed to parse stage name "A"', 'COPY --from=A / /\nFROM scratch'],
  ['base name ($UNSET) should not be blank', 'FROM $UNSET\nFROM first'],
  ['HEALTHCHECK NONE takes no arguments', 'HEALTHCHECK NONE a'],
  ['invalid proto: http', 'EXPOSE 80/http'],
  ['found a no-break space', 'USER\u00a01'],
  ['max allowed size of 65535', `# ${'x'.repeat(65_535)}`],
  ['cannot accept a heredoc as a destination', 'COPY a.txt <<A\nA'],
  ['larger than 4 MiB', lines(1 << 20, '# abc')],
  ['max allowed size of 65535', `RUN ${lines(700, `${'x'.repeat(100)}\\`)}`],
  ['may have 50000 instructions', lines(50_000, 'USER 1')],
  ['may have 1000 stages', lines(1000, 'FROM scratch')],
  ['16 MiB in one build', `ENV A=${'x'.repeat(60_000)}\n${lines(300, 'LABEL a=$A')}`],
  ['16 MiB in one build', `ENV A=${'x'.repeat(60_000)}\n${lines(300, 'FROM first AS first')}`],
])('fails with %s (%#)', async (message, steps) => {
  await expect(buildSteps(steps)).rejects.toThrow(message);
});
