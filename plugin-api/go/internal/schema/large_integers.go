package schema

import (
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"math"
	"reflect"
	"strconv"
)

// StateOptions store an integer that does not fit into an int64 as a string, because the API server rounds such a number.
var StateOptions = jsonv2.JoinOptions(json.DefaultOptionsV1(),
	jsonv2.WithMarshalers(jsonv2.MarshalToFunc(writeLarge)), jsonv2.WithUnmarshalers(jsonv2.UnmarshalFromFunc(readLarge)))

func asUnsigned(pointer any) (value reflect.Value, ok bool) {
	value = reflect.ValueOf(pointer).Elem()
	return value, value.CanUint() && value.Type().Bits() == 64 && !encodesItself(value.Type())
}

func writeLarge(to *jsontext.Encoder, pointer any) error {
	value, ok := asUnsigned(pointer)
	if !ok || value.Uint() <= math.MaxInt64 {
		return errors.ErrUnsupported // selects the usual encoding
	}
	return to.WriteToken(jsontext.String(strconv.FormatUint(value.Uint(), 10)))
}

func readLarge(from *jsontext.Decoder, pointer any) error {
	value, ok := asUnsigned(pointer)
	if !ok || from.PeekKind() != '"' {
		return errors.ErrUnsupported
	}
	token, err := from.ReadToken()
	if err != nil {
		return err
	}
	number, err := strconv.ParseUint(token.String(), 10, 64)
	value.SetUint(number)
	return err
}
