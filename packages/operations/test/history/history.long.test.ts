/** The same property with more histories. */
import "./history.test.ts";
