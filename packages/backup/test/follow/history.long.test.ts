/** The same property with more schedules. */
import "./history.test.ts";
