import { defineScenarios } from './define.ts';

await defineScenarios(3);
