// Makes the suite traits available in every file of this target.
@_exported public import TestSupport
