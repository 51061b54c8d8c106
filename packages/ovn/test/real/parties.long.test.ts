/** The same property with many more histories. */
import "./parties.test.ts";
