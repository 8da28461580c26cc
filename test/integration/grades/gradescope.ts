// The rules of Gradescope's autograder specification for results.json.

interface TestResult {
  name?: string;
  score?: number;
  max_score?: number;
  status?: string;
  output?: string;
  visibility?: string;
}

interface Results {
  score?: number;
  visibility?: string;
  tests?: TestResult[];
}

const visibilities = ['visible', 'after_due_date', 'after_published', 'hidden'];
const formats = ['text', 'html', 'simple_format', 'md', 'ansi'];

const isNumber = (value: unknown) => Number.isFinite(value);
const isText = (value: unknown) => typeof value === 'string' && !/\p{Surrogate}/u.test(value);
const oneOf = (values: unknown[]) => (value: unknown) => values.includes(value);

type Fields = Record<string, (value: unknown) => boolean>;

const sharedFields: Fields = {
  score: isNumber,
  output: isText,
  output_format: oneOf(formats),
  visibility: oneOf(visibilities),
  extra_data: (value) => typeof value === 'object',
};
const resultFields: Fields = {
  ...sharedFields,
  test_output_format: oneOf(formats),
  test_name_format: oneOf(formats),
  stdout_visibility: oneOf(visibilities),
  tests: Array.isArray,
};
const testFields: Fields = { ...sharedFields, name: isText, max_score: isNumber, status: oneOf(['passed', 'failed']) };

function checkFields(object: object, fields: Fields): void {
  for (const [name, value] of Object.entries(object))
    if (!fields[name]?.(value)) throw new Error(`invalid field ${name}: ${JSON.stringify(value)}`);
}

/** The grade, and what the student sees before the due date. Throws if the results break a rule. */
export function importIntoGradescope(json: string) {
  const results: Results = JSON.parse(json);
  const { tests = [] } = results;
  checkFields(results, resultFields);
  for (const test of tests) checkFields(test, testFields);
  if (results.score === undefined && tests.some(({ score }) => score === undefined))
    throw new Error('a score is required at the top level or on every test');

  const visibilityOf = (test: TestResult) => test.visibility ?? results.visibility ?? 'visible';
  if (tests.some((test) => visibilityOf(test) === 'hidden' && (test.score || test.max_score)))
    throw new Error('a hidden test must carry no points, because the total is shown');

  const score = results.score ?? tests.reduce((sum, test) => sum + (test.score ?? 0), 0);
  const isWithheld = tests.some((test) => visibilityOf(test).startsWith('after_'));
  const shownTests = tests.filter((test) => visibilityOf(test) === 'visible').map(({ name }) => name);
  return { score, shownScore: isWithheld ? undefined : score, shownTests };
}
