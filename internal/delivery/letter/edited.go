package letter

import "errors"

// ErrNotEdited means that a letter is still as it died.
var ErrNotEdited = errors.New("the letter was never edited")
