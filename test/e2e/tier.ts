// The test tier, which the runner sets for each step.

export const isReleaseTier = process.env['DRYDOCK_TEST_TIER'] === 'release';
