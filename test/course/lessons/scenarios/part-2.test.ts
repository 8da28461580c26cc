import { defineScenarios } from './define.ts';

await defineScenarios(2);
