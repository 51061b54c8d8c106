/** The same property with more schedules. */
import "./faults.test.ts";
